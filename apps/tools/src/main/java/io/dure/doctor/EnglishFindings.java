package io.dure.doctor;

import static io.dure.text.ProgramName.DURE;

import io.dure.doctor.Finding.Code;

/** The English texts of findings. */
final class EnglishFindings {
  private static final String SEE_BACKUP = "For details, run: " + DURE + " backup status";
  private static final String ACCEPT_DAMAGE =
      DURE + " backup accept-damage --topic={topic} --partition {index}";

  private EnglishFindings() {}

  static FindingText of(Code code) {
    return switch (code) {
      case BOOTSTRAP_UNRESOLVED ->
          new FindingText(
              "Cannot resolve the host name in {address}.",
              "Check the host name passed to -b, or add it to DNS or /etc/hosts.");
      case BOOTSTRAP_REFUSED ->
          new FindingText(
              "Cannot connect to {address}: {why}.",
              "Start a broker at that address ("
                  + DURE
                  + " start or "
                  + DURE
                  + " up), check the port passed to -b, or open the port in the firewall.");
      case BOOTSTRAP_NOT_KAFKA ->
          new FindingText(
              "{address} is not a Kafka port.",
              "Another program is listening on that port. Connect to the broker's port, not"
                  + " to the console's (9080 by default).");
      case BOOTSTRAP_NEEDS_TLS ->
          new FindingText(
              "The broker at {address} requires TLS.",
              "Use a client file with the broker's CA and security.protocol=SASL_SSL, or SSL if"
                  + " the cluster has no passwords (for this command, use --command-config FILE).");
      case BOOTSTRAP_TLS_FAILED ->
          new FindingText(
              "The TLS handshake with {address} failed: {why}.",
              "Common causes: the client does not trust the broker's CA, the certificate has"
                  + " expired or does not match the host name, the broker requires a client"
                  + " certificate, or the broker does not use TLS. See the broker's log for"
                  + " details.");
      case LOGIN_REFUSED ->
          new FindingText(
              "Authentication with the broker at {address} failed: {why}.",
              "Pass a user's client file with --command-config FILE. An administrator can"
                  + " create one with "
                  + DURE
                  + " user create NAME, or replace it with "
                  + DURE
                  + " user password NAME.");
      case METADATA_SILENT ->
          new FindingText(
              "It is unknown whether {address} works. It accepts connections, but has not returned cluster metadata: {why}.",
              "On a busy machine, repeat the check with --timeout 30s."
                  + " The broker may still be starting, may be frozen or overloaded, or may be unable to"
                  + " reach a majority. Its log shows what it is waiting for. Connections also wait"
                  + " at the limits max.connections and max.connection.creation.rate.");
      case RIGHTS_MISSING ->
          new FindingText(
              "Only connectivity was checked, because this user is not authorized to"
                  + " describe the cluster.",
              "Pass an administrator's client file with --command-config FILE.");
      case CHECKUP_UNSUPPORTED ->
          new FindingText(
              "Only connectivity was checked, because the brokers run Apache Kafka or an earlier"
                  + " release of Dure. The controller, partitions, disks, clocks, links, groups,"
                  + " mirrors, and backup were not checked.",
              "For Dure, use the command of the brokers' release, or the Health view of their"
                  + " console. "
                  + DURE
                  + " status shows the brokers and partitions.");
      case CHECKUP_FAILED ->
          new FindingText(
              "Only connectivity was checked, because the broker at {address} did not complete the"
                  + " checkup: {why}.",
              "Check the broker's log, or try again with a longer --timeout. "
                  + DURE
                  + " status shows the brokers and partitions.");
      case NO_CONTROLLER ->
          new FindingText(
              "The cluster has no controller, so topics, settings, and partition assignments"
                  + " cannot be changed.",
              "The metadata quorum ({voters:broker|brokers} {voters}) needs {majority}"
                  + " running and connected {majority:voter|voters}. Start the offline brokers;"
                  + " the logs show which brokers are missing. After an unclean shutdown, a bare"
                  + " majority waits up to unclean.restart.wait.ms for another broker.");
      case BROKER_AWAY ->
          new FindingText(
              "Broker {broker} ({address}) is offline.",
              "If it is still running, it may have withdrawn because of a stalled disk. Its log and"
                  + " /health/ready then show this, and it returns by itself when the disk responds."
                  + " Otherwise, restart it with its data directory, and it will catch up automatically. If it"
                  + " is permanently lost, "
                  + DURE
                  + " broker decommission {broker} moves its replicas to other brokers.");
      case BROKER_UNRESPONSIVE ->
          new FindingText(
              "{brokers:Broker|Brokers} {brokers} did not respond, so {brokers:its|their} disks,"
                  + " clocks, memory, and share groups were not checked.",
              "{brokers:The broker|These brokers} may be stopped, frozen, overloaded, or cut off"
                  + " from the broker that ran the checkup. Check the processes, their logs, and"
                  + " the network.");
      case REPLICAS_LOST ->
          new FindingText(
              "{count} {count:partition|partitions} cannot recover automatically, because the replicas that had the latest records, on {brokers:broker|brokers} {brokers}, have failed or lost their data: {partitions}.",
              "Any records after the end of the remaining replicas are lost, unless those brokers restart with their former disks. To see what remains and to continue without those records, run: "
                  + DURE
                  + " broker recover");
      case PARTITION_OFFLINE ->
          new FindingText(
              "{count} {count:partition has|partitions have} no leader: {partitions}.",
              "A leader election requires a majority of a partition's replicas, or the one of two that continued alone. Start the"
                  + " {brokers:broker|brokers} with the missing replicas: {brokers}. After an"
                  + " unclean shutdown, a bare majority waits up to unclean.restart.wait.ms for"
                  + " another replica. If the replicas have lost their records, run: "
                  + DURE
                  + " broker recover --dry-run");
      case WRITES_REFUSED ->
          new FindingText(
              "{count} {count:partition is|partitions are} rejecting writes because too few"
                  + " replicas are online: {partitions}.",
              "Start {brokers:broker|brokers} {brokers}.");
      case ADDRESS_UNRESOLVED ->
          new FindingText(
              "Broker {broker} advertises {address}, but that host name cannot be resolved"
                  + " from this machine.",
              "Restart the broker with --advertise set to a name or address that clients can"
                  + " resolve, or add the name to their DNS.");
      case ADDRESS_SILENT ->
          new FindingText(
              "Broker {broker} advertises {address}, but that address is unreachable: {why}.",
              "If the broker is running, set --advertise HOST:PORT to an address that"
                  + " clients can reach, or open the port in the firewall. Otherwise, start the"
                  + " broker.");
      case ADDRESS_LOOPBACK ->
          new FindingText(
              "Broker {broker} advertises the loopback address {address}, which remote"
                  + " clients cannot reach: {why}.",
              "Restart the broker with --listen on a network address, or set --advertise"
                  + " HOST:PORT to an address that clients can reach.");
      case ADDRESS_OF_ANOTHER ->
          new FindingText(
              "Broker {broker} advertises {address}, but a different server responds at that"
                  + " address: {who}.",
              "Two brokers may have the same --advertise value, or a proxy or port mapping"
                  + " may point to the wrong broker. Each broker needs a unique address.");
      case ADDRESS_TWICE ->
          new FindingText(
              "Brokers {brokers} advertise the same address, {address}.",
              "Give each broker a unique --advertise value. Brokers that share a host name"
                  + " need different ports.");
      case PROBE_FAILED ->
          new FindingText(
              "A test record could not be written to {topic} and read back: {why}.",
              "Resolve the findings above first. If the cause is still unknown, check the broker"
                  + " logs for the time of the failure.");
      case REPLICA_FAILED ->
          new FindingText(
              "{count} {count:replica|replicas} on broker {broker} {count:is|are} excluded"
                  + " from elections and commits because of a disk failure or missing data:"
                  + " {folders}.",
              "The other replicas continue to serve clients. A replica that is only missing"
                  + " records recovers automatically. Otherwise, check the disk (dmesg, smartctl)"
                  + " and restart the broker once the disk is healthy; the broker then verifies"
                  + " its replicas and fetches the missing records. If the disk must be replaced,"
                  + " run "
                  + DURE
                  + " broker decommission {broker}.");
      case REPLICA_CORRUPT ->
          new FindingText(
              "Broker {broker} has {count} corrupt {count:range|ranges} of records that it has not"
                  + " repaired yet: {partitions}.",
              "The broker copies the records from another replica, so start the brokers of offline"
                  + " replicas. Check its disk (dmesg, smartctl). Its log has the offsets.");
      case DIRECTORIES_KEPT ->
          new FindingText(
              "Broker {broker} has {count} partition {count:directory|directories} that the recovered"
                  + " metadata does not know.",
              "Their names end in .kept, and they may have the only copy of their records. Save the"
                  + " records that you need, and then remove them from the data directory.");
      case BROKER_DEGRADED ->
          new FindingText("Broker {broker} is degraded ({component}).", "{detail}");
      case REGISTRY_RECORDS_SKIPPED ->
          new FindingText(
              "The schema registry ignores {count} {count:record|records} of _schemas, entirely or in part. The first is at {first}.",
              "Another registry has written them, and their schemas or settings are missing. Read them in"
                  + " the topic, and import the schemas that clients still need.");
      case REGISTRY_NOT_SERVED ->
          new FindingText(
              "The schema registry's listener rejects all requests, because the topic _schemas does not have registry.enable=true.",
              "To take over the schemas in that topic, stop the registry that writes it, and set"
                  + " registry.enable=true on it. If it has none, delete it. To keep another"
                  + " registry, start the brokers without --registry.");
      case SCHEMA_IDS_AMBIGUOUS ->
          new FindingText(
              "The schema IDs in {count} {count:topic|topics} belong to another registry, and some may mean other schemas here: {topics}.",
              "Records with such IDs are not decoded. Read them with their own registry. If both"
                  + " registries have the same schemas, or the records have none, set"
                  + " registry.id=local on these topics.");
      case DISK_LOW ->
          new FindingText(
              "Broker {broker} is rejecting writes, or soon will, because its disk has only"
                  + " {mib} MiB free ({folder}).",
              "Producers retry, reads continue, and acknowledged records are safe. Free up"
                  + " space (lower retention.ms or retention.bytes, use DeleteRecords, or delete"
                  + " topics) or add capacity; writes then resume automatically. In the meantime,"
                  + " replicas with free space lead its partitions. disk.reserve.bytes"
                  + " sets how much space is kept free.");
      case REPLICAS_WAIT_FOR_SPACE ->
          new FindingText(
              "{count} {count:replica|replicas} with {size} {count:waits|wait} for disk space, and cannot be restored or moved: {partitions}.",
              "Add a broker or disk space, lower the retention of the largest topics, or restart a broker if one is offline. The copies then start automatically.");
      case BROKER_LOSS_LACKS_SPACE ->
          new FindingText(
              "The loss of {brokers:broker|any of the brokers} {brokers} could not be repaired: the other disks are too full for up to {count} {count:replica|replicas} ({size}).",
              "Add a broker or disk space, or lower the retention of the largest topics. After such a loss, those partitions would run with one replica less.");
      case RACK_LOSS_LACKS_SPACE ->
          new FindingText(
              "The loss of a rack ({racks}) could not be repaired: the other disks are too full for up to {count} {count:replica|replicas} ({size}).",
              "Add brokers or disk space in the other racks, unless those partitions may run with fewer replicas until the rack returns.");
      case DISK_CANNOT_SHED ->
          new FindingText(
              "{brokers:Broker|Brokers} {brokers} {brokers:has a nearly full disk|have nearly full disks}, and too few replicas can move elsewhere.",
              "Add disk space or a broker in the same rack, or lower the retention of the largest topics. Manually assigned replicas move only with balance.move.manually.placed.");
      case DISK_FILLING ->
          new FindingText(
              "The {brokers:disk of broker|disks of brokers} {brokers} will fill up at the current write rate, before retention takes effect{brokers::|, the first} in about {time}.",
              "Lower retention.ms or retention.bytes of the topics that grow fastest, or add disk space. Retention deletes only whole segments, so a small disk also needs a small segment.bytes.");
      case UNEVEN_FOR_SPACE ->
          new FindingText(
              "Broker {brokers} has fewer replicas than the others, because its disk has no room for more.",
              "Enlarge its disk if it should take an equal share.");
      case UNEVEN_FOR_RACKS ->
          new FindingText(
              "Broker {brokers} has more than its share of the load, because the racks allow no other placement.",
              "Give each rack the same number of brokers, and check leader.racks.");
      case UNEVEN_FOR_MANUAL_ASSIGNMENTS ->
          new FindingText(
              "Broker {brokers} has more than its share of the load, because its partitions were assigned manually.",
              "Reassign them, or let the balancer move them with balance.move.manually.placed=true.");
      case UNEVEN_FOR_HOT_PARTITION ->
          new FindingText(
              "Broker {brokers} sends more than the others, because one partition has more traffic than an average broker: {partitions}.",
              "Add partitions to its topic, or spread its keys more evenly.");
      case UNEVEN_FOR_LEADER_COUNTS ->
          new FindingText(
              "Broker {brokers} sends more than the others, and no exchange of leaders would help while each topic keeps even leader counts.",
              "Give the busiest topics more partitions. A partition with a single replica cannot change its leader.");
      case COPIES_PAUSED ->
          new FindingText(
              "Moves are waiting, because replica.copy.bytes.per.second is 0 on broker {brokers}.",
              "To resume them, raise or remove that setting.");
      case UNEVEN_FOR_RECENT_MOVES ->
          new FindingText(
              "Broker {brokers} sends more than the others, but leaders were exchanged recently.",
              "No action is needed. If the imbalance lasts, the balancer tries again within about an hour.");
      case BALANCE_UNKNOWN ->
          new FindingText(
              "It is unknown whether the disks have room for a repair.",
              "Check again in a minute. The controller needs the sizes of the partitions.");
      case DISK_FULL ->
          new FindingText(
              "The disk of broker {broker} is {percent}% full ({folder}).",
              "Lower retention.ms or retention.bytes for the largest topics, delete unused"
                  + " topics, or add capacity. The console shows the size of each topic's"
                  + " partitions.");
      case MAJORITY_AT_RISK ->
          new FindingText(
              "{brokers:Broker|Brokers} {brokers} of the metadata quorum {brokers:is|are}"
                  + " offline. One more failure would leave the cluster without a controller.",
              "Restart {brokers:the broker|at least one of these brokers}.");
      case LINK_BROKEN ->
          new FindingText(
              "Brokers {brokers} have been unable to reach each other for {seconds} s,"
                  + " although both are running.",
              "Check the network between the two machines: firewalls, routes, the MTU, and"
                  + " each broker's advertised address (--advertise). Leadership moves to brokers"
                  + " that can reach enough replicas, and the affected replicas catch up"
                  + " automatically once the link is restored.");
      case LINK_ONE_WAY ->
          new FindingText(
              "Broker {from} has been unable to reach broker {to} for {seconds} s, although"
                  + " both are running.",
              "Check the network path from broker {from} to broker {to}: firewalls, routes,"
                  + " the MTU, and each broker's advertised address (--advertise). Leadership moves to"
                  + " brokers that can reach enough replicas, and the affected replicas catch up"
                  + " automatically once the link is restored.");
      case UNDER_REPLICATED ->
          new FindingText(
              "{count} {count:partition is|partitions are} under-replicated: {partitions}.",
              "Replicas on {brokers:broker|brokers} {brokers} are out of sync. No data is"
                  + " lost as long as a majority of the replicas remains. If"
                  + " the {brokers:broker is|brokers are} running, check the disks"
                  + " and network.");
      case SLOW_FOLLOWER ->
          new FindingText(
              "Broker {broker} is running but lagging: {behind} of its {copies} follower"
                  + " {copies:replica|replicas} {behind:is|are} out of sync.",
              "If it has just restarted, wait until it has caught up. Writes are affected only"
                  + " where a majority or min.insync.replicas requires its replica. If the lag"
                  + " persists, its disk or network is slow: check its dure_flush_seconds metric. "
                  + DURE
                  + " broker drain {broker} then reduces its load.");
      case SLOW_DISK ->
          new FindingText(
              "The disk of broker {broker} is slow: its p99 flush time is {ms} ms.",
              "Check for other processes that use the disk. Writes are committed by the"
                  + " fastest majority, so they are affected only if most disks are slow.");
      case CLOCK_SKEW ->
          new FindingText(
              "The clock of broker {broker} differs by {seconds} s from that of the broker that"
                  + " ran the checkup (positive is ahead, negative is behind).",
              "Synchronize all machines with a time server (chrony, systemd-timesyncd)."
                  + " Retention, timestamp lookups, and time lag depend on these clocks. No data"
                  + " is at risk.");
      case CERTIFICATE_EXPIRES ->
          new FindingText(
              "The certificate of broker {broker} expires in {days} {days:day|days} (a"
                  + " negative value means that it has expired).",
              "Replace the certificate at the broker's ssl.keystore.location. The broker"
                  + " reloads it within seconds, without a restart.");
      case VOTER_BEHIND ->
          new FindingText(
              "Broker {broker} lags the metadata log by {records} records.",
              "It cannot become the controller until it has caught up. Check its disk and"
                  + " network.");
      case ONE_VOTER ->
          new FindingText(
              "Broker {voters} is the only voter of the metadata quorum, although the"
                  + " cluster has three or more live brokers.",
              "The controller adds voters automatically once other brokers have caught up"
                  + " with the metadata log. Until then, the metadata cannot change while broker"
                  + " {voters} is offline. If this persists, check that the other brokers are not"
                  + " lagging or being decommissioned ("
                  + DURE
                  + " broker list).");
      case LEADERS_UNEVEN ->
          new FindingText(
              "{count} {count:partition is not led by its|partitions are not led by their}"
                  + " preferred leader.",
              "Leadership returns to the preferred leader automatically within seconds of a"
                  + " restart. If this persists, run "
                  + DURE
                  + " broker balance.");
      case DRAIN_INCOMPLETE ->
          new FindingText(
              "Broker {broker} is not drained: it still leads {count} {count:partition|partitions} with no replica on another broker in service ({partitions}).",
              "Stopping it takes {count:this partition|these partitions} offline. Add or move replicas with "
                  + DURE
                  + " topic reassign, return their other brokers to service, or cancel with "
                  + DURE
                  + " broker undrain {broker}.");
      case BROKER_EMPTY ->
          new FindingText(
              "Broker {broker} has no replicas.",
              "Replicas move to a new broker automatically. "
                  + DURE
                  + " broker balance --dry-run shows the planned moves. A drained or decommissioned broker"
                  + " receives none until you run: "
                  + DURE
                  + " broker undrain {broker}");
      case WRITES_ON_ONE_DISK ->
          new FindingText(
              "{count} {count:partition stores|partitions store} new records on one disk only: {partitions}.",
              "The second replica, on {brokers:broker|brokers} {brokers}, is offline or behind. Start it, or check its disk and network, and stop no other broker until it has caught up.");
      case TWO_REPLICAS ->
          new FindingText(
              "{count} {count:topic has|topics have} no third replica yet: {topics}. While one of two is offline, writes are rejected.",
              "The balancer adds it if balancing is enabled and the disks have space. To add it now, run "
                  + DURE
                  + " topic reassign NAME -r 3. To keep two replicas, set the topic's min.insync.replicas to 1, which continues on one disk, or to 2.");
      case BOTH_REPLICAS_REQUIRED ->
          new FindingText(
              "{count} {count:topic has|topics have} two manually assigned replicas: {topics}. While one is offline, writes are rejected.",
              "Use three replicas with "
                  + DURE
                  + " topic reassign NAME -r 3. Otherwise, set the topic's min.insync.replicas to 2 to accept this, or to 1 to continue on one disk.");
      case SINGLE_COPY ->
          new FindingText(
              "{count} {count:topic has|topics have} only one replica: {topics}. Losing a"
                  + " broker loses the partitions that it stores.",
              "Increase the replication factor to 3 with " + DURE + " topic reassign NAME -r 3.");
      case RACK_HAS_MAJORITY ->
          new FindingText(
              "Rack {rack} holds a majority of the replicas of {count} {count:partition|partitions}: {partitions}. If this rack fails, {count:the partition is|they are} unavailable, and acknowledged records may exist only there.",
              "The balancer spreads the replicas if the other racks (broker.rack) have enough brokers with disks below balance.disk.limit.percent: three replicas need three racks, and five also need three brokers outside the largest rack. Add brokers or reduce the replication factor. Move manually assigned partitions with "
                  + DURE
                  + " topic reassign.");
      case RACK_HAS_VOTER_MAJORITY ->
          new FindingText(
              "Rack {rack} holds a majority of the voters of the metadata quorum. If this rack fails, the cluster has no controller, and partitions cannot fail over.",
              "The controller spreads the voters automatically when brokers in at least three racks (broker.rack) are online and in sync.");
      case RACK_MISSING ->
          new FindingText(
              "{brokers:Broker|Brokers} {brokers} {brokers:has|have} no rack, although others have one.",
              "Restart {brokers:it|them} with broker.rack, and check that no other setting is missing.");
      case LEADER_RACK_EMPTY ->
          new FindingText(
              "leader.racks contains rack {rack}, but no broker is in that rack.",
              "Start a broker with broker.rack={rack}, or change the list with "
                  + DURE
                  + " config set broker all leader.racks=RACKS.");
      case ACKNOWLEDGED_UNFLUSHED ->
          new FindingText(
              "{count} {count:topic acknowledges|topics acknowledge} records before they are"
                  + " flushed to disk: {topics}.",
              "This is the effect of durability=replicated. If a majority of the replicas"
                  + " loses power within a few seconds of each other, the most recent records are"
                  + " lost. If that is not acceptable, run: "
                  + DURE
                  + " config set topic TOPIC durability=flushed");
      case MIN_INSYNC_BELOW_MAJORITY ->
          new FindingText(
              "{count} {count:topic sets|topics set} min.insync.replicas below the majority of"
                  + " the replicas: {topics}.",
              "Writes still need a majority, but tools for rolling restarts read this value and"
                  + " may stop too many brokers. To remove it, run: "
                  + DURE
                  + " config unset topic TOPIC min.insync.replicas");
      case OPEN_TO_ALL ->
          new FindingText(
              "Any remote client that can reach {brokers:broker|brokers} {brokers} can read,"
                  + " modify, and delete all data.",
              "This may be acceptable on a trusted network. Otherwise, secure the cluster,"
                  + " which requires no downtime: see docs/secure/overview.md.");
      case MEMORY_NEARLY_FULL ->
          new FindingText(
              "Broker {broker} is using {percent}% of the {mib} MiB of heap reserved for"
                  + " {share}. Requests that need more are rejected ({rejections} since startup).",
              "docs/reference/limits.md explains what uses the budget for {share}, and how to free it."
                  + " Otherwise, increase the heap of every broker with -Xmx in DURE_JVM_OPTS.");
      case MEMORY_FILLED_BY ->
          new FindingText(
              "The budget for {share} is nearly full in a coordinator of broker {broker}. The largest"
                  + " application has {count} {count:ID|IDs} like \"{prefix}*\", using {kib} KiB.",
              "Make this application reuse its IDs. The broker removes abandoned IDs when it needs"
                  + " their memory, except groups with committed offsets and transactional IDs that were"
                  + " reused within 15 minutes: see docs/reference/limits.md.");
      case TOO_MANY_SEGMENTS ->
          new FindingText(
              "Broker {broker} has so many segments that it is using {percent}% of the {mib} MiB of heap reserved for {share}.",
              "Increase segment.bytes and segment.ms of the topics with many small segments, or increase the heap with -Xmx in DURE_JVM_OPTS: see docs/reference/limits.md.");
      case MEMORY_BUSY ->
          new FindingText(
              "Broker {broker} is using {percent}% of the {mib} MiB of heap reserved for"
                  + " {share} ({rejections} {rejections:rejection|rejections} and {evictions}"
                  + " {evictions:eviction|evictions} since startup).",
              "The broker frees memory by delaying clients or evicting idle entries. If this"
                  + " persists, increase its heap with -Xmx in DURE_JVM_OPTS: see docs/reference/limits.md.");
      case COMPACTION_FAILED ->
          new FindingText(
              "Broker {broker} has stopped compacting {count} {count:partition|partitions} after"
                  + " a disk error. Its backlog is {mib} MiB.",
              "Find the error in the broker's log, repair the disk, and restart the broker.");
      case COMPACTION_KEEPS_TOMBSTONES ->
          new FindingText(
              "Broker {broker} cannot compact the batch at offset {offset} of partition"
                  + " {topic}-{partition}, so it retains that batch and all later tombstones.",
              "The broker's log has the reason. Delete the records up to the end of the batch, after"
                  + " writing the values that are still needed again.");
      case COMPACTION_LACKS_SPACE ->
          new FindingText(
              "Broker {broker} has too little disk space to compact {count}"
                  + " {count:partition|partitions}. Its backlog is {mib} MiB.",
              "Compaction needs room for one segment. Enlarge the volume, or delete other data.");
      case COMPACTION_BEHIND ->
          new FindingText(
              "Broker {broker} has {mib} MiB to compact in {count} {count:partition|partitions},"
                  + " due for up to {minutes} minutes.",
              "Check the broker's log for postponed compactions. If its disk or processors are"
                  + " saturated, raise min.cleanable.dirty.ratio or add brokers.");
      case MIRROR_SOURCE_AHEAD ->
          new FindingText(
              "The source of mirror {mirror} has {count} {count:offset|offsets} that this cluster lacks, for example in {partition}, which is now writable here.",
              "These records were written after the switch, or were not copied before a failover. Move the remaining producers to this cluster, and recover the records if you need them. The source is watched until the mirror is deleted.");
      case MIRROR_STOPPED ->
          new FindingText(
              "Mirror {mirror} has stopped copying {count} {count:partition:|partitions, including} {partition}.",
              "{detail}");
      case MIRROR_SOURCE_UNREACHABLE ->
          new FindingText(
              "Mirror {mirror} cannot reach its source, so its lag is unknown.",
              "{detail} Copying resumes when the source responds. If the source is lost, run: "
                  + DURE
                  + " mirror failover {mirror}");
      case MIRROR_WAITING ->
          new FindingText(
              "Mirror {mirror} cannot copy {count} {count:partition:|partitions, including} {partition}.",
              "{detail} The mirror keeps retrying.");
      case MIRROR_BEHIND ->
          new FindingText(
              "Mirror {mirror} is {count} minutes behind its source on partition {partition}.",
              "This is expected during the initial copy. If the lag does not decrease, check the network and the quotas of the source, or raise the limit: "
                  + DURE
                  + " mirror alter {mirror} --rate-limit SIZE");
      case MIRROR_PROMOTION_BLOCKED ->
          new FindingText(
              "The promotion of mirror {mirror} is blocked by {count} {count:condition|conditions}{count:.|. The first follows; the mirror's status lists all.}",
              "{detail}");
      case MIRROR_NOT_COPIED ->
          new FindingText(
              "Mirror {mirror} has {count} {count:problem|problems} with topics, settings, offsets or ACLs{count:.|. The first follows; the mirror's status lists all.}",
              "{detail}");
      case MIRROR_PAUSED ->
          new FindingText(
              "Mirror {mirror} is paused.",
              "Resume it before the source deletes records that have not been copied: "
                  + DURE
                  + " mirror resume {mirror}");
      case MIRRORS_UNKNOWN ->
          new FindingText(
              "The mirrors were not checked, because their status could not be read.",
              "For details, run: " + DURE + " mirror list");
      case RESTORE_STUCK ->
          new FindingText(
              "A restore is failing.",
              "{detail} To cancel it: " + DURE + " backup restore --cancel");
      case RESTORE_RUNNING ->
          new FindingText("Topics are unavailable until their restore ends.", SEE_BACKUP);
      case BACKUP_FAILING -> new FindingText("The backup is failing.", "{detail}");
      case TIERS_FAILING -> new FindingText("Tiered storage fails for topic {topic}.", "{detail}");
      case RECORDS_UNREADABLE ->
          new FindingText(
              "Consumers cannot read the offsets {from} to {last} of {topic}-{index}.",
              "{detail} {onDisk:Start the brokers of offline replicas|Put the object back}, or give"
                  + " up these records with: "
                  + DURE
                  + " {onDisk:broker|backup} accept-damage --topic={topic} --partition {index}");
      case BACKUP_DAMAGED ->
          new FindingText(
              "Restore points lack the offsets {from} to {last} of {topic}-{index}.",
              "{detail} Put the object back, or accept the damage of these points with: "
                  + ACCEPT_DAMAGE);
      case BACKUP_DAMAGE_UNLISTED ->
          new FindingText(
              "The backup has {count} damaged {count:range|ranges} that {count:is|are} not listed here.",
              "As a user who may describe all topics, run: " + DURE + " backup status");
      case BACKUP_CHECK_FAILING ->
          new FindingText("The check for missing objects in the backup is failing.", "{detail}");
      case BACKUP_UNCHECKED ->
          new FindingText(
              "The controller has not yet checked the backup for missing objects.", SEE_BACKUP);
      case BACKUP_CHECK_OLD ->
          new FindingText(
              "The backup was last checked for missing objects {time} ago.", SEE_BACKUP);
      case BACKUP_PURGE_PENDING ->
          new FindingText(
              "The backup still has the records of {count} purged {count:topic|topics} after {time}.",
              SEE_BACKUP);
      case BACKUP_NEEDS_LOCATION ->
          new FindingText(
              "{url} is still needed for {count} {count:partition|partitions}.",
              "Keep that location until a restore point has their records. " + SEE_BACKUP);
      case BACKUP_POINTS_MISSING ->
          new FindingText(
              "{count} restore {count:point has|points have} disappeared from the backup.",
              "Check the store's lifecycle rules. " + SEE_BACKUP);
      case BACKUP_OMITS_TOPICS ->
          new FindingText(
              "The newest restore point omits {count} unavailable or unreadable {count:topic|topics}.",
              SEE_BACKUP);
      case BACKUP_NO_POINT -> new FindingText("No restore point is known yet.", SEE_BACKUP);
      case BACKUP_OLD -> new FindingText("The newest restore point is {time} old.", SEE_BACKUP);
      case BACKUP_EXPIRY_FAILING ->
          new FindingText("Expired or purged data remains in the backup.", "{detail}");
      case BACKUP_WITHOUT_USERS ->
          new FindingText("The backup omits the users.", "Set backup.secret on all brokers.");
      case BACKUP_SETTINGS_DIFFER ->
          new FindingText("The brokers may not agree on the backup's settings.", "{detail}");
      case BACKUP_UNKNOWN ->
          new FindingText(
              "The backup was not checked, because its status could not be read.", SEE_BACKUP);
      case UPGRADE_NOT_FINALIZED ->
          new FindingText(
              "All brokers are upgraded, but the upgrade is not finalized, so the features of their release are disabled.",
              "Once you no longer need a downgrade, run: " + DURE + " upgrade finalize");
      case TIERS_UNKNOWN ->
          new FindingText(
              "The tiered storage of {count} {count:partition|partitions} was not checked.",
              "The leaders are missing or did not respond. Resolve the other findings, and check"
                  + " again.");
      case FINDING_UNKNOWN ->
          new FindingText(
              "The broker reports {code}, which this release of the command does not know.",
              "Use the command of the brokers' release, or the Health view of their console.");
      case FINDINGS_OMITTED ->
          new FindingText(
              "{count} more {count:finding|findings} of the kinds above {count:is|are} not shown.",
              "The Health view of the console lists all findings.");
      case GROUP_STUCK ->
          new FindingText(
              "Group {group} has been stuck on partition {partition} for {time}.",
              "Check the partition's consumer, its next record, and open transactions: {command}");
      case GROUP_FAR_BEHIND ->
          new FindingText(
              "Group {group} is {time} behind on partition {partition}.",
              "Unless it is catching up, add consumers or reduce the processing time: {command}");
      case GROUP_STOPPED ->
          new FindingText(
              "Group {group} has no members and is {time} behind on partition {partition}.",
              "Records are arriving. Start its consumers, or delete the group if it is no longer used.");
      case GROUP_NOT_READY ->
          new FindingText(
              "Streams group {group} is not ready, and processes no records.",
              "A topic is missing or has a wrong partition count. To see which, run: {command}");
      case GROUPS_UNEXAMINED ->
          new FindingText(
              "{count} lagging {count:group was|groups were} not examined.",
              "Check again in a minute, or see: " + DURE + " group list");
      case LAG_UNKNOWN -> new FindingText("The consumer groups were not examined.", "{why}");
      case QUEUE_PROBLEM ->
          new FindingText(
              "Share group {group} has a problem on partition {partition}.", "{problem}");
      case QUEUE_RECORDS_DELETED ->
          new FindingText(
              "{count} {count:record was|records were} deleted before share group {group} completed"
                  + " {count:it|them}.",
              "Increase the retention of the group's topics, set or raise share.retention.bytes for"
                  + " them, or add consumers so that the group keeps up.");
      case TEAM_STORAGE_FULL ->
          new FindingText(
              "Team {team} stores {stored} and has reached its limit of {limit}, so writes to its"
                  + " topics are rejected.",
              "Raise the limit, or delete a topic, which is then erased permanently. A topic whose cleanup.policy includes delete can also be truncated, or given a shorter retention."
                  + " To list the topics by size, run: {command}");
      case TEAM_STORAGE_NEARLY_FULL ->
          new FindingText(
              "Team {team} stores {stored}, which is {percent} % of its limit of {limit}.",
              "At the limit, writes to its topics are rejected. To list them by size, run: {command}");
      case TEAM_STORAGE_UNKNOWN ->
          new FindingText(
              "The storage of team {team} could not be measured completely.",
              "Partitions without a working leader do not count toward the limit. Check again in a few seconds.");
      case TEAM_RULE_BROKEN ->
          new FindingText(
              "{count:A topic|Topics} of team {team} {count:breaks|break} the rule {rule}: {topics}.",
              "A topic that is older than a rule keeps working. Change the topic, or the rule.");
      case CLIENT_FAILING ->
          new FindingText(
              "Requests of user {user} keep failing with {error}: {count} times, most recently from"
                  + " client {client} at {address} ({request}).",
              "Correct the client, or the setting or ACL that rejects it. For details, run: {command}");
      case INVALID_RECORDS ->
          new FindingText(
              "User {user} has sent {count} invalid {count:record|records} to topic {topic}, most"
                  + " recently from client {client} at {address}: {reason}.",
              "Correct the client, or the topic's schema or rule. For details, run: {command}");
      case LOGINS_FAILING ->
          new FindingText(
              "Logins of user {user} keep failing: {count} times, most recently from client {client} at {address}.",
              "Check that client's password and SASL mechanism. For details, run: {command}");
      case MANY_CLIENTS_FAILING ->
          new FindingText(
              "So many clients have errors that only those with the most were checked.",
              "For details, run: " + DURE + " client list --sort errors");
      case CLIENTS_UNKNOWN ->
          new FindingText(
              "The clients of {brokers:broker|brokers} {brokers} were not checked.",
              "Repeat the checkup.");
      case CLIENT_THROTTLED ->
          new FindingText(
              "{client} exceeded its quota: its connections were throttled for a total of"
                  + " {seconds} s in the last ten minutes on {brokers:broker|brokers} {brokers}.",
              "Throttling that has ended is reported only if it totals at least 30 s. The quota is"
                  + " {quota}. To double it, run: {command}");
    };
  }
}
