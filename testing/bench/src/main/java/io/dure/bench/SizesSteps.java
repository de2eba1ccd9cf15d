package io.dure.bench;

/**
 * The commands and console requests that {@link Sizes} runs, one in each line and in this order. A
 * shell runs each command in the directory of its cluster.
 */
final class SizesSteps {
  static final int PARTITIONS = 6;

  /** The other steps depend on these, so they always run. */
  static final String SETUP =
"""
apply topics.yaml
topic create linked copy -p %d
produce linked --key-separator ' ' < records
group reset app --topic linked --create --to earliest
group reset wide --topic $(paste -sd, names) --create --to earliest
queue create jobs --topic linked
queue create all-jobs --topic $(paste -sd, names)
schema register orders-value order.avsc
backup create
"""
          .formatted(PARTITIONS);

  /** The pages that {@link ReadOnlyViews} lacks. */
  static final String PAGES =
"""
api/records?topic=linked&from=earliest&key=absent
api/records?topic=linked&from=earliest&field=id%3D7
api/records?topic=linked&from=earliest&where=value.id%3D%3D7
api/group?group=wide
api/group?group=all-jobs
api/group/reset?group=wide&to=latest
api/group/letters?group=jobs&topic=dlq.jobs
api/topics?sort=bytes
api/topic/schemas?topic=linked
api/schema?subject=orders-value&version=1
api/security/acls
api/security/acls/add?principal=User:ann&read=tmp-*
api/security/teams
""";

  static final String RECORDS =
"""
consume linked -e > /dev/null
consume linked -e -o json > /dev/null
consume linked -e --key k7
consume linked -e --grep absent
consume linked -e --field id=7
consume linked -e --where 'value.id == 7'
consume linked -e --group all > /dev/null
consume linked -p 0 -e -o json > replay
produce copy --input json < replay
produce linked -k k7 -m again
consume linked --queue jobs --max 10
queue retry jobs --topic linked --partition 0 --offset 100
queue reject jobs --topic linked --partition 0 --offset 101
queue skip jobs --topic linked --partition 0 --offset 102 --yes
queue redrive jobs --all --yes
perf --duration 1s --rate 1000
""";

  /** {@code --only typed} selects these steps. */
  static final String TYPED =
"""
topic create typed -p 6 -c schema.validation=reject
schema register typed-value typed.avsc
produce typed --key-separator ' ' < records
consume typed -e > /dev/null
consume typed -e -o csv --columns _key,id,customer.id,status,note > typed.csv
consume typed --merge > /dev/null
consume --regex 'typed|tmp-.*' -e > /dev/null
schema scan typed
schema scan typed --rule 'value.id >= 0'
api/preview?action=topic/delete&topic=typed
api/topic/consumers?topic=typed
api/topic/schemas?topic=typed
produce typed --input csv --file typed.csv
""";

  static final String ADMINISTRATION =
"""
topic list
group describe wide
group export wide > wide.csv
group reset wide-copy --from-file wide.csv --create
group reset wide-copy --undo
queue describe all-jobs
queue pending all-jobs
queue reset all-jobs --to latest --yes
export > /dev/null
plan topics.yaml
doctor --probe copy
doctor --bundle bundle.zip
status --wait-healthy
broker recover
broker accept-damage
upgrade finalize --dry-run
config set topic linked retention.ms=30d
config unset topic linked retention.ms
config set broker all log.retention.ms=3d
config unset broker all log.retention.ms
topic add-partitions copy --to 12
schema list
schema show orders-value
schema check orders-value order.avsc
schema delete orders-value --yes
""";

  static final String SECURITY =
"""
user create ann --read linked
user show ann
user password ann
user rotate ann
user rotate ann --finish
acl add ann --read $(cat names)
acl list
acl check ann read topic linked
acl remove ann --read $(cat names)
quota set --user ann --produce 1MB
quota remove --user ann
team create tmp --prefix tmp-
team alter tmp --storage 1GiB --require 'retention.ms<=30d'
team add tmp ann --role reader
team list
team show tmp
team remove tmp ann
team share tmp ann --read 'tmp-*'
team unshare tmp ann
team delete tmp --yes
client describe --user admin
client disconnect --user ann
user delete ann
token
token list
ca show
ca add
ca trust
""";

  static final String BACKUP =
"""
backup status
backup list
backup verify
backup accept-damage --dry-run
backup restore --topic linked --as linked-old --without-groups --yes
backup create --full
""";

  /** Runs on another, empty broker. */
  static final String RESTORE =
"""
backup restore {backup} --without-users --dry-run
backup restore {backup} --without-users --yes
""";

  /** Runs on three other brokers. */
  static final String MIRROR =
"""
mirror check {source}
mirror create old {source} --groups 'app|wide'
mirror status old
api/mirror?mirror=old
mirror pause old
mirror alter old --rate-limit 200MB
mirror resume old
mirror promote old --topics linked --yes --timeout 2m
mirror verify old
mirror failover old --yes
mirror delete old --yes
""";

  /** Runs on those brokers next, while a transaction is open and a fourth broker joins. */
  static final String BROKERS =
"""
transaction describe open
transaction abort open --yes
broker balance
broker can-stop 2
broker drain 2
broker undrain 2
topic reassign linked --partition 0 --to 3,1,2
broker decommission 4
""";

  static final String DELETIONS =
"""
topic truncate linked-old --yes
group delete wide
queue delete all-jobs
topic delete copy
topic restore copy
topic delete --regex 'tmp-.*' --yes
topic deleted
api/deleted
topic delete --regex 'tmp-.*' --purge --yes
""";

  /**
   * A team receives all topics, and is erased with them. {@code --only 'crew|create --timeout'}
   * selects these steps.
   */
  static final String OFFBOARDING =
"""
apply crew.yaml
team create crew --prefix crew- --adopt
api/team?name=crew
topic delete --regex 'crew-.*' --dry-run
backup create --timeout 5m
topic delete --regex 'crew-1.*' --yes
backup restore --team crew --yes
team delete crew --purge --dry-run
team delete crew --purge --yes
""";

  private SizesSteps() {}
}
