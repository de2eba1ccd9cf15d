package io.dure.mirror.check;

import io.dure.mirror.source.SourceMetadata;
import io.dure.rpc.SourceReport;
import io.dure.runtime.loop.Async;
import io.dure.runtime.loop.Async.Unit;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Runs the parts of a check concurrently. A report is available at any time, and names the parts
 * that have not finished. Confined to the home event loop.
 */
final class Survey {
  private final Inspection inspection;

  private final SettingsCheck settings;
  private final SizeCheck sizes;
  private final RecordsCheck records;
  private final GroupsCheck groups;
  private final AclsCheck acls;
  private final AccountsCheck accounts;
  private final Set<String> unfinished = new LinkedHashSet<>();

  Survey(Inspection inspection, String principal) {
    this.inspection = inspection;
    this.settings = new SettingsCheck(inspection);
    this.sizes = new SizeCheck(inspection);
    this.records = new RecordsCheck(inspection);
    this.groups = new GroupsCheck(inspection);
    this.acls = new AclsCheck(inspection, principal);
    this.accounts = new AccountsCheck(inspection);
  }

  Async<Unit> run() {
    NamesCheck.run(inspection);
    Map<String, Supplier<Async<Unit>>> parts = new LinkedHashMap<>();
    parts.put("users", accounts::checkUsers);
    parts.put("quotas", accounts::checkQuotas);
    parts.put("topic settings", settings::run);
    parts.put("offsets and records", records::run);
    parts.put("groups and ACLs", () -> groups.run().then(_ -> acls.run(groups.withOffsets())));
    parts.put("sizes", sizes::run);
    unfinished.addAll(parts.keySet());
    return Async.all(
        parts.entrySet(), it -> it.getValue().get().accept(_ -> unfinished.remove(it.getKey())));
  }

  /** Returns the report. Called once. */
  SourceReport report() {
    for (String part : unfinished) {
      inspection
          .findings()
          .block(
              "Parts of the check did not finish within its time limit.",
              "Check fewer topics at a time with --topics, or raise the client's quota on the source.",
              part);
    }
    return new SourceReport(
        inspection.metadata().clusterId(),
        inspection.version(),
        inspection.metadata().brokers().size(),
        inspection.topics().stream().map(this::describe).toList(),
        groups.count(),
        acls.count(),
        accounts.missingUsers(),
        inspection.findings().list());
  }

  private SourceReport.Topic describe(SourceMetadata.Topic topic) {
    List<Long> known =
        Inspection.partitions(topic).map(sizes::of).flatMap(Optional::stream).toList();
    return new SourceReport.Topic(
        topic.name(),
        topic.leaders().size(),
        sum(Inspection.partitions(topic).map(records::offsets).toList()),
        known.size() == topic.leaders().size() ? Optional.of(sum(known)) : Optional.empty(),
        settings.isCompacted(topic.name()));
  }

  /** Adds non-negative numbers without overflow. */
  private static long sum(List<Long> values) {
    return values.stream().reduce(0L, (a, b) -> a + Math.min(b, Long.MAX_VALUE - a));
  }
}
