package io.dure.mirror.check;

import io.dure.mirror.coordinator.Preview;
import io.dure.mirror.core.SourceRange;
import io.dure.mirror.source.SourceMetadata;
import io.dure.mirror.source.SourcePartition;
import io.dure.rpc.SourceReport;
import io.dure.runtime.loop.Async;
import io.dure.runtime.loop.Async.Unit;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Runs the parts of a check concurrently. A report is available at any time, and names the parts
 * that have not finished. Confined to the home event loop.
 */
final class Survey {
  private static final String RECORDS = "offsets and records";
  private static final String GROUPS = "groups and ACLs";

  private final Inspection inspection;

  private final SettingsCheck settings;
  private final SizeCheck sizes;
  private final RecordsCheck records;
  private final Preview preview;
  private final AclsCheck acls;
  private final AccountsCheck accounts;
  private final Set<String> unfinished = new LinkedHashSet<>();

  private int groupCount;

  Survey(Inspection inspection, Preview preview, String principal) {
    this.inspection = inspection;
    this.settings = new SettingsCheck(inspection);
    this.sizes = new SizeCheck(inspection);
    this.records = new RecordsCheck(inspection);
    this.preview = preview;
    this.acls = new AclsCheck(inspection, principal);
    this.accounts = new AccountsCheck(inspection);
  }

  Async<Unit> run() {
    NamesCheck.run(inspection);
    Async<Unit> withRanges =
        records
            .readRanges()
            .then(ranges ->
                all(
                    List.of(
                        records.run().accept(_ -> unfinished.remove(RECORDS)),
                        checkGroups(ranges).accept(_ -> unfinished.remove(GROUPS)))));
    unfinished.addAll(List.of(RECORDS, GROUPS));
    return all(
        List.of(
            part("users", accounts.checkUsers()),
            part("quotas", accounts.checkQuotas()),
            part("topic settings", all(List.of(preview.topics(), settings.run()))),
            part("broker settings and transactions", preview.conditions()),
            part("sizes", sizes.run()),
            withRanges));
  }

  private static Async<Unit> all(List<Async<Unit>> steps) {
    return Async.all(steps, it -> it);
  }

  private Async<Unit> part(String name, Async<Unit> step) {
    unfinished.add(name);
    return step.accept(_ -> unfinished.remove(name));
  }

  private Async<Unit> checkGroups(Map<SourcePartition, SourceRange> ranges) {
    return preview
        .groups(ranges)
        .then(groups -> {
          inspection
              .findings()
              .noteUnmatched("--groups", inspection.options().groups(), groups.listed());
          groupCount =
              (int) groups.listed().stream().filter(inspection.selection()::copiesGroup).count();
          return acls.run(groups.copied());
        });
  }

  /** Returns the report. Called once. */
  SourceReport report() {
    preview.findings().forEach(inspection.findings()::add);
    preview
        .unvalidated()
        .ifPresent(it ->
            inspection
                .findings()
                .note(
                    "The controller has not validated the names and settings. " + it,
                    "Run the check again when all brokers are up."));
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
        groupCount,
        acls.count(),
        accounts.missingUsers(),
        inspection.findings().list());
  }

  private SourceReport.Topic describe(SourceMetadata.Topic topic) {
    List<Long> known = topic.partitions().map(sizes::of).flatMap(Optional::stream).toList();
    return new SourceReport.Topic(
        topic.name(),
        topic.leaders().size(),
        sum(topic.partitions().map(records::offsets).toList()),
        known.size() == topic.leaders().size() ? Optional.of(sum(known)) : Optional.empty(),
        settings.isCompacted(topic.name()));
  }

  /** Adds non-negative numbers without overflow. */
  private static long sum(List<Long> values) {
    return values.stream().reduce(0L, (a, b) -> a + Math.min(b, Long.MAX_VALUE - a));
  }
}
