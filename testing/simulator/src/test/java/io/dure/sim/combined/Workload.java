package io.dure.sim.combined;

import io.dure.rpc.AdminRequest;
import io.dure.runtime.loop.Async;
import io.dure.sim.SimRng;
import io.dure.sim.queue.QueueProfile;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The applications, while they use one cluster. */
final class Workload {
  final Site site;
  final Writer writer;
  final Redrives redrives;
  private final Run run;
  private final Model model;
  private final Tasks tasks;
  private final Optional<StreamsMember> member;
  private final List<Processor> processors = new ArrayList<>();
  private final List<QueueWorker> workers = new ArrayList<>();

  /** The tasks that create work for the others. */
  private Tasks input;

  Workload(Run run, Site site, Model model) {
    this.run = run;
    this.site = site;
    this.model = model;
    Profile profile = run.profile();
    tasks = new Tasks(run);
    input = new Tasks(run);
    writer = new Writer(run, site, model.writes);
    redrives = new Redrives(run, site, model.queue);
    member = Optional.of(site).filter(_ -> profile.has(Feature.STREAMS)).map(StreamsMember::new);
    for (Partition jobs : profile.partitionsOf(Profile.JOBS)) {
      processors.add(new Processor(run, site, model, jobs, member));
      for (int i = 0;
          profile.has(Feature.QUEUES) && i < profile.queue().workersPerPartition();
          i++) {
        workers.add(
            new QueueWorker(run, site, model.queue, jobs, site.name + "-w" + workers.size()));
      }
    }
  }

  void start() {
    SimRng rng = run.rng().split();
    var reader = new Reader(run, site, model.records);
    // Random reads would request more chunks than a small cache can load.
    if (!run.profile().hasSmallCache()) {
      tasks.repeat("the reader", 400, () -> reader.fetchAnywhere(rng));
    }
    tasks.repeat(
        "the dead letters", 200, () -> Async.DONE.accept(_ -> model.queue.letters.update()));
    if (run.profile().has(Feature.PERMISSIONS)) {
      tasks.repeat("the observer", 300, () -> new DeniedRequests(run, site, model).sendAny(rng));
    }
    member.ifPresent(it -> tasks.repeat("the streams member", 300, it::heartbeat));
    processors.forEach(it -> tasks.repeat("a processor", 200, it::step));
    resumeInput();
  }

  void startWorkers() {
    workers.forEach(it -> tasks.repeat("a worker", 60, it::step));
  }

  void resumeInput() {
    input = new Tasks(run);
    workers.forEach(it -> it.setReliable(false));
    writer.start(input);
    SimRng rng = run.rng().split();
    input.repeat("the operator", 1_000, () -> new Operator(run, site).changeSettings(rng));
    if (run.profile().has(Feature.QUEUES) && run.profile().queue().redrives()) {
      input.repeat("a redrive", 800, () -> redrives.redriveAny(rng));
    }
  }

  /** Stops the input, and waits until the queue has completed everything except its reminders. */
  void drain() {
    input.stop();
    workers.forEach(it -> it.setReliable(true));
    run.await("the writers stop", input::isIdle);
    writer.close();
    if (run.profile().has(Feature.QUEUES)) {
      run.poll(
          "the queue completes its records",
          () ->
              site.brokers
                  .as(Users.QUEUE_OWNER)
                  .call(new AdminRequest.DescribeQueue(QueueProfile.GROUP)),
          model.queue::isDrained,
          QueueModel::lagOf);
    }
  }

  /** Lets the applications complete their steps, end their transactions and leave their groups. */
  void close() {
    input.stop();
    tasks.stop();
    run.await("the applications stop", () -> input.isIdle() && tasks.isIdle());
    writer.close();
    processors.forEach(it -> run.retry("a processor's transaction ends", it::fence));
    member.ifPresent(it -> run.retry("the streams member leaves", it::leave));
    workers.forEach(it -> run.retry("a worker leaves", it::leave));
  }

  /** Destroys the cluster, and stops the applications once they have its last responses. */
  void destroy() {
    site.destroy();
    input.stop();
    tasks.stop();
    run.scheduler().runForMs(5);
  }
}
