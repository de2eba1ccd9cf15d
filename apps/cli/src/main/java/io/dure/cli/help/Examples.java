package io.dure.cli.help;

import static io.dure.text.ProgramName.DURE;

import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import picocli.CommandLine.Model.CommandSpec;

/** The examples of all commands. A test parses each one, and requires one for every command. */
final class Examples {
  private static final int OF_SUBCOMMANDS = 2;

  /** A line belongs to the command that it runs, and a comment to the line below it. */
  private static final String ALL =
      """
      dure demo
      dure up
      dure up --secure
      dure up --nodes 5 --port 19092 --data five -c num.partitions=4
      dure start --data /var/lib/dure/data
      dure profile create prod --command-config admin.properties
      dure profile list
      dure profile show prod
      dure profile use prod
      dure profile delete prod

      dure topic create orders -p 6 -c retention.ms=7d
      dure topic create prices -c cleanup.policy=compact
      dure topic list --long
      dure topic list 'test-.*'
      dure topic describe orders
      dure topic producers orders
      dure topic consumers orders
      dure topic add-partitions orders --to 12
      # Change the replication factor
      dure topic reassign orders -r 3
      # Move one partition, with broker 3 as its leader
      dure topic reassign orders --partition 0 --to 3,1,2
      # Keep the last seven days
      dure topic truncate orders --to -7d
      dure topic delete orders
      dure topic delete --regex 'test-.*'
      dure topic deleted
      dure topic restore orders
      dure topic restore orders --as orders-old
      # One record for each line
      seq 1000 | dure produce orders
      # One record with a key and a header
      dure produce orders -k ann -m tea -H source=shop
      # Delete a key from a compacted topic
      dure produce prices -k tea --tombstone
      # The ten newest records, with their keys
      dure consume orders --last 10 --keys
      # Search the last hour
      dure consume orders --since 1h --field customer.id=42 --to-end
      # Read in a group, and commit the offsets
      dure consume orders --group billing
      # Run a program for each record of a queue
      dure consume orders --queue shipping --exec ./ship.sh

      dure schema list
      dure schema show orders
      dure schema show orders-key --version 1 > key.avsc
      dure schema register orders order.avsc
      dure schema register orders order.proto --reference money.proto=money
      dure schema check orders order.avsc
      dure schema scan orders --rule 'value.total >= 0'
      dure schema delete orders-value --version 2

      dure group list
      dure group describe billing
      dure group export billing > offsets.csv
      dure group reset billing --to earliest --dry-run
      # Read the last hour again
      dure group reset billing --to -1h
      dure group reset billing --undo
      dure group delete billing
      dure transaction list
      dure transaction describe billing-1
      dure transaction abort billing-1
      dure queue create shipping --topic orders --retry-delay 1s --ordering key
      dure queue list
      dure queue describe shipping
      dure queue pending shipping --blocking
      dure queue retry shipping --topic orders --partition 0 --offset 42
      dure queue skip shipping --topic orders --partition 0 --offset 42 --yes
      dure queue reject shipping --topic orders --partition 0 --offset 42
      dure queue dead shipping --since 1h
      dure queue redrive shipping --since 1h --dry-run
      dure queue redrive shipping --all --yes
      dure queue reset shipping --to earliest --yes
      dure queue delete shipping

      dure status -b broker-1:9092
      # Between the restarts of two brokers
      dure status --wait-healthy --timeout 10m
      dure doctor -b broker-1:9092
      # Also write and read a record
      dure doctor --probe healthcheck
      dure doctor --bundle report.zip
      # The clients that read the most
      dure client list --sort out
      dure client describe --user billing
      dure client disconnect --user billing --address 10.0.4.2
      # The highest rate, which slows down other clients
      dure perf --keys 1000000 --partitions 100
      # The latency at a given rate
      dure perf --rate 5000 --record-size 200 --duration 1m
      dure broker list
      dure broker balance --dry-run
      dure broker can-stop 2
      dure broker drain 2
      dure broker undrain 2
      dure broker decommission 3
      dure broker remove 3
      # Show what would be lost
      dure broker recover
      dure broker recover orders-3 --yes-lose-data
      dure broker accept-damage
      dure broker accept-damage --topic orders --partition 3 --yes-lose-data
      dure broker log-level 1 io.dure=debug
      dure config list topic
      dure config describe topic orders --set-only
      dure config set topic orders retention.ms=12h retention.bytes=1GiB
      dure config set broker all leader.racks=a,b
      dure config unset topic orders retention.ms
      dure export > cluster.yaml
      dure export --team pay > teams/pay.yaml
      dure plan teams/
      # Fail if the cluster has been changed manually
      dure plan teams/ --check --profile prod
      dure apply teams/ --files clients
      dure apply teams/ --prune --allow-loss
      dure upgrade status
      dure upgrade finalize --dry-run
      dure upgrade set-level share.version=2

      dure user create billing --read orders --write invoices --group billing
      dure user list
      dure user show billing
      dure user password billing
      dure user rotate billing --overlap 7d
      dure user rotate billing --finish
      dure user delete billing
      dure acl list --topic orders
      dure acl add billing --read orders 'payments-*' --group billing
      # With Kafka's name of an operation
      dure acl add billing alter-configs topic orders
      dure acl remove billing --read orders
      dure acl remove billing --all
      dure acl check billing read topic orders
      dure team create web --storage 500GiB --require 'replicas>=3'
      dure team alter web --storage 1TiB --require 'retention.ms<=30d'
      dure team alter web --partitions none --drop-rule replicas
      dure team list
      dure team show web
      dure team delete web
      dure team add web ann --role owner
      dure team remove web ann
      dure team share web billing --read web.orders
      dure team unshare web billing
      dure quota list
      dure quota set --user billing --produce 10MB --consume 50MB
      # The default for each client ID
      dure quota set --client-id '*' --produce 1MB
      dure quota set --ip 10.0.0.7 --connections 20
      dure quota remove --user billing
      dure token --uses 1 --minutes 10
      dure token list
      dure token revoke 3f1c9a0e5b7d2c48
      dure ca show
      dure ca add
      dure ca trust billing.properties
      dure ca use 5e6f7a8b
      dure ca drop 1a2b3c4d
      dure audit --since 1d

      dure backup status
      dure backup create
      dure backup list
      dure backup verify
      dure backup accept-damage --topic clicks --partition 3 --dry-run
      dure backup purge orders
      # Fill a new cluster
      dure backup restore --from s3://backups/dure
      # Restore one topic beside the current one
      dure backup restore --topic orders --as orders-old --without-groups
      dure mirror check --from kafka-1:9092
      dure mirror create old --from kafka-1:9092 --topics 'orders.*'
      dure mirror status old --watch
      dure mirror verify old
      dure mirror promote old
      dure mirror failover dr
      dure mirror pause old
      dure mirror resume old
      dure mirror alter old --rate-limit 200MB
      dure mirror delete old
      dure recover-metadata --data /var/lib/dure/data

      # In zsh, first run: autoload -U +X bashcompinit && bashcompinit
      source <(dure completion)
      dure version
      dure help topic
      """;

  private static final Pattern EXAMPLE = Pattern.compile("(?m)^(#.*\\n)?[^#\\n].*");

  private Examples() {}

  /** Returns the lines for a command. A command with subcommands shows only the first examples. */
  static List<String> of(CommandSpec command) {
    var runs = Pattern.compile("\\b" + command.qualifiedName() + "(?![\\w-])").asPredicate();
    return EXAMPLE
        .matcher(ALL)
        .results()
        .map(MatchResult::group)
        .filter(runs)
        .limit(command.subcommands().isEmpty() ? Long.MAX_VALUE : OF_SUBCOMMANDS)
        .flatMap(String::lines)
        .map(line -> line.replace("dure ", DURE + " "))
        .toList();
  }
}
