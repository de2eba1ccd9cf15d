package io.dure.mirror.check;

import io.dure.broker.request.CompletionCounter;
import io.dure.mirror.source.SourceMetadata;
import io.dure.rpc.SourceReport;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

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

  void run(Runnable done) {
    NamesCheck.run(inspection);
    var parts = new CompletionCounter(done);
    start("users", accounts::checkUsers, parts);
    start("quotas", accounts::checkQuotas, parts);
    start("topic settings", settings::run, parts);
    start("offsets and records", records::run, parts);
    start("groups and ACLs", next -> groups.run(() -> acls.run(groups.withOffsets(), next)), parts);
    start("sizes", sizes::run, parts);
    parts.close();
  }

  private void start(String name, Consumer<Runnable> part, CompletionCounter parts) {
    unfinished.add(name);
    parts.open();
    part.accept(() -> {
      unfinished.remove(name);
      parts.close();
    });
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
