package io.dure.controller;

import static io.dure.controller.state.CommandJob.decided;

import io.dure.base.CheckFailed;
import io.dure.base.NodeId;
import io.dure.base.TopicId;
import io.dure.config.Feature;
import io.dure.controller.api.Command;
import io.dure.controller.api.CommandResult;
import io.dure.controller.api.ControllerEffect;
import io.dure.controller.api.ControllerEvent;
import io.dure.controller.api.ControllerSettings;
import io.dure.controller.backup.BackupChanges;
import io.dure.controller.balancer.BalancerExecutor;
import io.dure.controller.config.ConfigChanges;
import io.dure.controller.config.FeatureLevels;
import io.dure.controller.election.ControlledShutdowns;
import io.dure.controller.election.InSyncReports;
import io.dure.controller.election.PartitionElections;
import io.dure.controller.election.PreferredLeaderElection;
import io.dure.controller.election.RequestedElections;
import io.dure.controller.election.StuckLeaders;
import io.dure.controller.election.VotingSetChanges;
import io.dure.controller.membership.BrokerLiveness;
import io.dure.controller.membership.BrokerRegistrations;
import io.dure.controller.membership.BrokerUnregistration;
import io.dure.controller.membership.QuorumVoterPlanner;
import io.dure.controller.mirror.MirrorChanges;
import io.dure.controller.mirror.MirroredPartitionUpdates;
import io.dure.controller.security.AclChanges;
import io.dure.controller.security.CredentialChanges;
import io.dure.controller.security.JoinTokenChanges;
import io.dure.controller.security.QuotaChanges;
import io.dure.controller.security.TeamChanges;
import io.dure.controller.state.Backlog;
import io.dure.controller.state.CommandJob;
import io.dure.controller.state.ControllerContext;
import io.dure.controller.state.Job;
import io.dure.controller.state.MetadataAdmission;
import io.dure.controller.state.UnsupportedLevelException;
import io.dure.controller.state.Work;
import io.dure.controller.topic.Assignments;
import io.dure.controller.topic.DeletedTopics;
import io.dure.controller.topic.PartitionCreations;
import io.dure.controller.topic.Reassignments;
import io.dure.controller.topic.TopicCreations;
import io.dure.controller.topic.TopicDeletions;
import io.dure.memory.MemoryBudgets;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.MetadataRecord;
import io.dure.metadata.Migration;
import io.dure.metadata.TopicImage;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The controller of the cluster, as a protocol core. Confined to the event loop of the metadata
 * log; active only while this node leads that log.
 *
 * <pre>
 *   Idle ── Activated ─▶ Loading ─▶ Active ── Deposed ─▶ Idle
 * </pre>
 *
 * <p>It decides on an image that already contains everything it has appended. If an append fails or
 * the node no longer leads the metadata log, that image may contain records that are never
 * committed: the host then deposes the controller, and the next one starts from the committed
 * image.
 *
 * <p>A step does a bounded amount of work and leaves the rest in the {@link Backlog}.
 */
public final class Controller {
  private static final int PRODUCER_ID_BLOCK = 1_000;

  private final NodeId self;
  private final ControllerSettings settings;
  private final MetadataAdmission admission;
  private State state = new State.Idle();

  private sealed interface State {
    record Idle() implements State {}

    /** The image is being indexed, and events are held until that is complete. */
    record Loading(
        ControllerContext context, ControllerEvent.Activated activated, List<ControllerEvent> held)
        implements State {}

    record Active(
        ControllerContext context,
        BrokerLiveness liveness,
        BrokerRegistrations brokerRegistrations,
        PartitionElections partitionElections,
        PreferredLeaderElection preferredLeaderElection,
        VotingSetChanges votingSetChanges,
        InSyncReports inSync,
        ControlledShutdowns controlledShutdowns,
        StuckLeaders stuckLeaders,
        BalancerExecutor balancerExecutor,
        QuorumVoterPlanner quorumVoterPlanner,
        CredentialChanges credentialChanges)
        implements State {
      static Active over(ControllerContext context) {
        BrokerLiveness liveness = new BrokerLiveness(context);
        PartitionElections partitionElections = new PartitionElections(context);
        StuckLeaders stuckLeaders = new StuckLeaders(context, liveness, partitionElections);
        return new Active(
            context,
            liveness,
            new BrokerRegistrations(context, liveness),
            partitionElections,
            new PreferredLeaderElection(context, partitionElections, stuckLeaders),
            new VotingSetChanges(context, partitionElections),
            new InSyncReports(context),
            new ControlledShutdowns(context, partitionElections),
            stuckLeaders,
            new BalancerExecutor(context, partitionElections),
            new QuorumVoterPlanner(context),
            new CredentialChanges(context));
      }
    }
  }

  public Controller(NodeId self, ControllerSettings settings, MemoryBudgets budgets) {
    this.admission = new MetadataAdmission(budgets);
    this.self = self;
    this.settings = settings;
  }

  public boolean isActive() {
    return !(state instanceof State.Idle);
  }

  /** Returns whether the host must send {@link ControllerEvent.Resumed} in a later turn. */
  public boolean hasBacklog() {
    return switch (state) {
      case State.Idle _ -> false;
      case State.Loading _ -> true;
      case State.Active active -> !active.context.backlog().isEmpty();
    };
  }

  /** Returns the name of a topic, which may not be committed yet; empty while not active. */
  public Optional<String> topicName(TopicId topic) {
    return state instanceof State.Active active
        ? active.context().image().topic(topic).map(TopicImage::name)
        : Optional.empty();
  }

  /** Processes one event. The effects must be run in order, all before the next step. */
  public List<ControllerEffect> step(ControllerEvent event) {
    if (event instanceof ControllerEvent.Activated activated) {
      return activate(activated);
    }
    if (event instanceof ControllerEvent.Deposed) {
      state = new State.Idle();
      return List.of();
    }
    return switch (state) {
      case State.Idle _ -> stepIdle(event);
      case State.Loading loading -> {
        refill(loading.context, event);
        loading.held.add(event);
        yield load(loading);
      }
      case State.Active active -> {
        refill(active.context, event);
        step(active, event);
        yield active.context.finish();
      }
    };
  }

  private static void refill(ControllerContext context, ControllerEvent event) {
    if (event instanceof ControllerEvent.Tick || event instanceof ControllerEvent.Resumed) {
      context.backlog().refill();
    }
  }

  private List<ControllerEffect> activate(ControllerEvent.Activated activated) {
    ControllerContext context = new ControllerContext(self, activated, settings, admission);
    context.backlog().submit(Backlog.Lane.ELECTIONS, context.load());
    var loading = new State.Loading(context, activated, new ArrayList<>());
    state = loading;
    return load(loading);
  }

  private List<ControllerEffect> load(State.Loading loading) {
    ControllerContext context = loading.context;
    context.backlog().run();
    if (!context.backlog().isEmpty()) {
      return List.of();
    }
    State.Active active = State.Active.over(context);
    state = active;
    context.append(bootstrapRecords(context.image(), loading.activated));
    context.because("migration", () -> context.append(Migration.records(context.image())));
    active.partitionElections.takeOver();
    for (ControllerEvent event : loading.held) {
      step(active, event);
      context.flush();
    }
    return context.finish();
  }

  /**
   * Returns the initial records that the metadata log still lacks: those of a new cluster, and the
   * feature levels, which are missing in a cluster created by an early release.
   */
  private List<MetadataRecord> bootstrapRecords(
      ClusterImage image, ControllerEvent.Activated activated) {
    List<MetadataRecord> records = new ArrayList<>();
    if (image.clusterId().isEmpty()) {
      records.add(new MetadataRecord.ClusterFormed(activated.newClusterId()));
    }
    if (image.voters().isEmpty()) {
      records.add(new MetadataRecord.VotersChanged(activated.voters().stream().sorted().toList()));
    }
    if (image.features().isEmpty()) {
      for (Feature feature : Feature.values()) {
        int level = feature == Feature.DURE_VERSION ? settings.initialDureVersion() : feature.max();
        if (level > 0) {
          records.add(new MetadataRecord.FeatureLevelSet(feature.featureName(), level));
        }
      }
    }
    return records;
  }

  private static List<ControllerEffect> stepIdle(ControllerEvent event) {
    if (event instanceof ControllerEvent.CommandReceived command) {
      return List.of(
          new ControllerEffect.Reply(
              command.id(),
              new CommandResult.Rejected(
                  CommandResult.Result.rejected(
                      WireError.NOT_CONTROLLER, "This node is not the active controller."))));
    }
    return List.of();
  }

  private static void step(State.Active active, ControllerEvent event) {
    switch (event) {
      case ControllerEvent.Activated _, ControllerEvent.Deposed _, ControllerEvent.Resumed _ -> {}
      case ControllerEvent.CommandReceived(long id, Command.DescribeBalance _, _) ->
          active.balancerExecutor.describe(id);
      case ControllerEvent.CommandReceived e ->
          active.context.backlog().submit(Backlog.Lane.COMMANDS, execute(active, e));
      case ControllerEvent.RegistrationRequested e ->
          notifyLive(active, active.brokerRegistrations.onRegistrationRequested(e));
      case ControllerEvent.FenceResponsesReceived e ->
          active.partitionElections.onFenceResponses(e);
      case ControllerEvent.QuorumWaited e -> active.partitionElections.onQuorumWaited(e);
      case ControllerEvent.InSyncReported e -> active.inSync.onInSyncReported(e);
      case ControllerEvent.LoadsReported e -> active.balancerExecutor.onLoadsReported(e);
      case ControllerEvent.Computed e -> {
        if (e.controllerEpoch() == active.context.controllerEpoch()) {
          e.continuation().run();
        }
      }
      case ControllerEvent.OpenedReported e -> active.inSync.onOpenedReported(e);
      case ControllerEvent.CannotLeadReported e -> active.stuckLeaders.onReported(e);
      case ControllerEvent.BrokerContacted e -> {
        active.context.advanceTo(e.nowMs());
        notifyLive(active, active.liveness.onContact(e.node(), e.process()));
      }
      case ControllerEvent.ShutdownRequested e -> active.controlledShutdowns.onShutdownRequested(e);
      case ControllerEvent.QuorumSettled e -> active.quorumVoterPlanner.onQuorumSettled(e.inSync());
      case ControllerEvent.RoundTripMeasured e -> active.context.setRoundTripMs(e.ms());
      case ControllerEvent.BrokerGone e ->
          active.partitionElections.onLost(active.liveness.onGone(e.node()));
      case ControllerEvent.BrokerWithdrawn e ->
          active.preferredLeaderElection.onWithdrawn(e.node());
      case ControllerEvent.DisksReported e -> {
        active.context.setFullDisks(e.full());
        active.context.placement().onDisksReported(e.reports());
      }
      case ControllerEvent.Tick e -> {
        active.context.advanceTo(e.nowMs());
        active.partitionElections.onLost(active.liveness.tick());
        active.inSync.tick();
        active.partitionElections.tick();
        active.context.backlog().run();
        if (!active.partitionElections.isFailingOver()) {
          active.votingSetChanges.tick();
          active.preferredLeaderElection.tick();
          active.balancerExecutor.tick();
        }
      }
    }
  }

  private static void notifyLive(State.Active active, Optional<NodeId> node) {
    node.ifPresent(active.partitionElections::onLive);
    node.ifPresent(active.preferredLeaderElection::onLive);
  }

  /** Returns the job that decides a command and responds to it. */
  private static Job execute(State.Active active, ControllerEvent.CommandReceived received) {
    ControllerContext context = active.context;
    Job job =
        Job.none()
            .then(() -> {
              context.backlog().spend(Work.RESOURCE);
              CommandJob command = start(active, received.command(), received.wallMs());
              return command
                  .job()
                  .whenDone(() -> context.reply(received.id(), command.result().get()));
            });
    return () -> {
      try {
        return advance(context, job, received.command());
      } catch (UnsupportedLevelException e) {
        context.reply(received.id(), new CommandResult.Rejected(e.rejection()));
        return false;
      }
    };
  }

  private static boolean advance(ControllerContext context, Job job, Command command) {
    return cause(command, context.image())
        .map(it -> context.because(it, job::advance))
        .orElseGet(job::advance);
  }

  /**
   * Returns why the cluster makes the changes of a command, for the audit log. Empty if the broker
   * that has received a client's request records them.
   */
  private static Optional<String> cause(Command command, ClusterImage image) {
    return switch (command) {
      case Command.PurgeTopics c -> c.cause();
      case Command.ChangeMirror c ->
          image.mirrors().mirror(c.change().mirror()).map(it -> "mirror " + it.name());
      case Command.ChangeBackup _ -> Optional.of("restore from a backup");
      case Command.CreateTopics _,
          Command.DeleteTopics _,
          Command.RestoreTopic _,
          Command.CreatePartitions _,
          Command.AlterReassignments _,
          Command.ElectLeaders _,
          Command.DescribeBalance _,
          Command.UnregisterBroker _,
          Command.AlterConfigs _,
          Command.UpdateFeatures _,
          Command.AllocateProducerIds _,
          Command.CreateAcls _,
          Command.DeleteAcls _,
          Command.AlterCredentials _,
          Command.ChangePassword _,
          Command.AlterQuotas _,
          Command.ChangeTeam _,
          Command.ChangeJoinToken _,
          Command.UpdateMirroredPartitions _ ->
          Optional.empty();
    };
  }

  private static CommandJob start(State.Active active, Command command, long wallMs) {
    ControllerContext context = active.context;
    Assignments assignments = new Assignments(context);
    return switch (command) {
      case Command.CreateTopics c -> new TopicCreations(context, assignments).create(c);
      case Command.DeleteTopics c -> new TopicDeletions(context, wallMs).delete(c);
      case Command.RestoreTopic c -> decided(new DeletedTopics(context).restore(c, wallMs));
      case Command.PurgeTopics c -> new DeletedTopics(context).purge(c);
      case Command.CreatePartitions c -> new PartitionCreations(context, assignments).create(c);
      case Command.AlterReassignments c ->
          new Reassignments(context, active.partitionElections)
              .alter(c, active.balancerExecutor::bytesToCopy);
      case Command.ElectLeaders c ->
          new RequestedElections(context, active.partitionElections).elect(c);
      case Command.DescribeBalance _ ->
          throw new CheckFailed("the balancer responds to this command");
      case Command.UnregisterBroker c -> decided(new BrokerUnregistration(context).remove(c));
      case Command.AlterConfigs c -> new ConfigChanges(context).alter(c);
      case Command.UpdateFeatures c -> decided(new FeatureLevels(context).update(c));
      case Command.AllocateProducerIds _ -> decided(allocateProducerIds(context));
      case Command.CreateAcls c -> decided(new AclChanges(context).create(c));
      case Command.DeleteAcls c -> decided(new AclChanges(context).delete(c));
      case Command.AlterCredentials c -> decided(active.credentialChanges().alter(c));
      case Command.ChangePassword c ->
          decided(active.credentialChanges().change(c.change(), wallMs));
      case Command.AlterQuotas c -> decided(new QuotaChanges(context).alter(c));
      case Command.ChangeJoinToken c -> decided(new JoinTokenChanges(context).change(c));
      case Command.ChangeTeam c -> decided(new TeamChanges(context).decide(c.change(), wallMs));
      case Command.ChangeMirror c -> decided(new MirrorChanges(context).decide(c));
      case Command.ChangeBackup c -> new BackupChanges(context, wallMs).decide(c.change());
      case Command.UpdateMirroredPartitions c ->
          decided(new MirroredPartitionUpdates(context).update(c.updates()));
    };
  }

  private static CommandResult allocateProducerIds(ControllerContext context) {
    long first = context.image().nextProducerId();
    long end = first + PRODUCER_ID_BLOCK;
    if (context.image().mirrors().producerIds().filter(it -> !it.contains(end - 1)).isPresent()) {
      return new CommandResult.Rejected(
          CommandResult.Result.rejected(
              WireError.POLICY_VIOLATION, "The cluster has used all of its producer IDs."));
    }
    context.append(List.of(new MetadataRecord.ProducerIdsAllocated(end)));
    return new CommandResult.ProducerIds(first, PRODUCER_ID_BLOCK);
  }
}
