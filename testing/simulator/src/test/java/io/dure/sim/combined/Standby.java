package io.dure.sim.combined;

import io.dure.base.Modified;
import io.dure.metadata.MirrorImage;
import io.dure.mirror.link.SourceLink;
import io.dure.model.MirrorOptions;
import io.dure.model.MirrorSource;
import io.dure.rpc.MirrorAdminRequest;
import io.dure.rpc.MirrorReport;
import io.dure.rpc.SyncStatus;
import io.dure.runtime.loop.Async;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/** A cluster that mirrors the one of the applications, until it is promoted or failed over. */
final class Standby {
  private static final String MIRROR = "dr";

  final Site site;
  private final Run run;
  private final Site source;

  Standby(Run run, Site site, Site source) {
    this.run = run;
    this.site = site;
    this.source = source;
  }

  /** Creates the mirror, and what the manual leaves to the operator. */
  void start() {
    new Operator(run, source).grant(Users.OF_MIRROR);
    site.start();
    var operator = new Operator(run, site);
    if (run.rng().chance(500)) {
      operator.createInternalTopics();
    }
    String bootstrap =
        source.nodes().stream()
            .map(it -> Site.endpointOf(it).toString())
            .collect(Collectors.joining(","));
    change(
        new MirrorAdminRequest.CreateMirror(
            MIRROR,
            new MirrorSource(bootstrap, Map.of()),
            Modified.of(MirrorOptions.DEFAULTS)
                .with(MirrorOptions::wideAcls, run.profile().has(Feature.PERMISSIONS))
                .get()),
        () -> mirror().isPresent());
    run.poll("the topics are copied", this::describe, _ -> site.hasAllTopics());
    run.poll(
        "the ACLs are copied",
        this::describe,
        _ ->
            Users.OF_APPLICATIONS.stream()
                .filter(source.image().acls()::contains)
                .allMatch(site.image().acls()::contains));
    operator.setQuotas();
    if (run.profile().has(Feature.QUEUES)) {
      // A broker of the source may have reported the topic's earlier settings.
      run.await(
          "the copy accepts dead letters",
          () ->
              "true"
                  .equals(
                      site.clientImage()
                          .topic(Profile.DEAD_LETTERS)
                          .orElseThrow()
                          .configs()
                          .get(Operator.ACCEPTS_DEAD_LETTERS)));
    }
    operator.configureQueue(it -> it.startsWith("errors.deadletterqueue."));
    operator.awaitBackup();
    run.profile().tiered().forEach(it -> operator.configure(it, Profile.TIERED));
  }

  /** Stops the applications and promotes the copy, which must lose nothing. */
  Cut promote(Workload workload, IdleGroup idle) {
    awaitOffloading();
    if (run.rng().chance(400)) {
      awaitCopy();
      idle.delete();
      run.coverage().count(Coverage.Case.GROUPS_DELETED_ON_THE_SOURCE);
    }
    workload.close();
    source.mayFailWithin(300);
    Map<Partition, Long> ends = switchOver(false);
    workload.destroy();
    return new Cut(ends, run.nowNs(), run.nowNs(), true);
  }

  /** Destroys the source under load, and fails over to a copy that may be behind. */
  Cut failOver(Workload workload) {
    awaitOffloading();
    long sinceNs = awaitCopy();
    site.mayFailWithin(100);
    run.pause(0, 300);
    if (run.rng().chance(700)) {
      // The records fall behind the positions of the groups, or the reverse.
      site.block(run.rng().chance(750) ? SourceLink.Channel.COPY : SourceLink.Channel.METADATA);
      run.pause(100, 700);
    }
    workload.destroy();
    return new Cut(switchOver(true), sinceNs, run.nowNs(), false);
  }

  private void awaitOffloading() {
    for (String topic : run.profile().tiered()) {
      var partition = new Partition(topic, 0);
      if (source.localStart(partition) > 0) {
        run.await("the standby offloads " + partition, () -> site.localStart(partition) > 0);
        run.coverage().count(Coverage.Case.OFFLOADED_STANDBYS);
      }
    }
  }

  /** Waits until the copy has everything that is confirmed now, and returns this time. */
  private long awaitCopy() {
    long sinceNs = run.nowNs();
    List<Partition> partitions = run.profile().partitions();
    for (Partition partition : partitions) {
      long end = source.committed(partition).end();
      run.await("the transactions end", () -> source.committed(partition).lastStable() >= end);
    }
    Map<Partition, Long> ends = new LinkedHashMap<>();
    partitions.forEach(it -> ends.put(it, source.committed(it).end()));
    run.poll(
        "the records are copied",
        this::describe,
        _ ->
            partitions.stream()
                .allMatch(it -> site.committed(it).end() >= ends.getOrDefault(it, 0L)));
    long copiedMs = run.scheduler().nowMs();
    long[] askedMs = {0};
    run.poll(
        "the offsets are copied",
        () -> {
          askedMs[0] = run.scheduler().nowMs();
          return describe();
        },
        it ->
            it.sync()
                .flatMap(SyncStatus::offsetsAgeMs)
                .filter(ms -> askedMs[0] - ms > copiedMs)
                .isPresent());
    return sinceNs;
  }

  /** Makes the topics writable, and returns the ends of their copied records. */
  Map<Partition, Long> switchOver(boolean failover) {
    site.mayFailWithin(300);
    change(
        new MirrorAdminRequest.SwitchMirror(MIRROR, List.of(), failover, false, List.of()),
        () -> mirror().filter(it -> it.finished() || it.activeSwitch().isPresent()).isPresent());
    MirrorReport report = run.poll("the switch completes", this::describe, MirrorReport::finished);
    Map<Partition, Long> ends = new LinkedHashMap<>();
    for (MirrorReport.Topic topic : report.topics()) {
      topic
          .partitions()
          .forEach(it ->
              ends.put(new Partition(topic.name(), it.index()), it.seal().orElseThrow().end()));
    }
    if (ends.values().stream().anyMatch(it -> it > 0)) {
      run.coverage().count(Feature.MIRRORS);
    }
    change(new MirrorAdminRequest.DeleteMirror(MIRROR, false), () -> mirror().isEmpty());
    return ends;
  }

  private Optional<MirrorImage> mirror() {
    return site.clientImage().mirrors().mirror(MIRROR);
  }

  /** Repeats a request until it has taken effect, which a failed one may have. */
  private void change(
      MirrorAdminRequest<MirrorAdminRequest.Changed> request, BooleanSupplier isDone) {
    site.log(request::toString);
    run.retry(
        request.toString(),
        () -> isDone.getAsBoolean() ? Async.DONE : site.brokers.call(request).accept(_ -> {}));
  }

  private Async<MirrorReport> describe() {
    return site.brokers
        .call(new MirrorAdminRequest.DescribeMirrors(Optional.of(MIRROR)))
        .map(it -> it.mirrors().getFirst());
  }
}
