package io.dure.mirror.admin;

import io.dure.broker.request.Cluster;
import io.dure.broker.request.Denial;
import io.dure.broker.request.ManualPermission;
import io.dure.broker.request.MetadataLag;
import io.dure.metadata.Access;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.MirrorChange;
import io.dure.rpc.MirrorAdminRequest.Changed;
import io.dure.rpc.MirrorRequest;
import io.dure.runtime.loop.Loop;
import io.dure.text.ProgramName;
import io.dure.wire.WireError;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Sends an operator's change to the controller and responds once this broker's image reflects it.
 * Confined to the home event loop.
 */
record ChangeSender(Cluster cluster, Loop home) {
  private static final int MAX_ATTEMPTS = 5;
  private static final long CONTROLLER_TIMEOUT_MS = 10_000;
  private static final long VISIBILITY_TIMEOUT_MS = 3_000;

  /** The client that requested a change. */
  record Caller(Access access, Consumer<Changed> done, Consumer<Denial> rejected) {}

  /**
   * @param planner is called again with a newer image if the mirror's step has changed meanwhile
   */
  void send(Function<ClusterImage, ChangePlan> planner, Caller caller) {
    attempt(planner, caller, 1);
  }

  private void attempt(Function<ClusterImage, ChangePlan> planner, Caller caller, int attempt) {
    ClusterImage image = cluster.image();
    switch (authorized(planner.apply(image), image, caller.access())) {
      case ChangePlan.Rejected(Denial denial) -> caller.rejected().accept(denial);
      case ChangePlan.Accepted plan -> {
        Optional<Runnable> retry =
            attempt < MAX_ATTEMPTS
                ? Optional.of(() -> attempt(planner, caller, attempt + 1))
                : Optional.empty();
        cluster
            .requests()
            .requestController(
                new MirrorRequest.Change(plan.change()),
                cluster.nowMs() + CONTROLLER_TIMEOUT_MS,
                home,
                result ->
                    result.ifPresentOrElse(
                        it -> onResult(plan, it, caller, retry), () -> onTimeout(caller)));
      }
    }
  }

  private static ChangePlan authorized(ChangePlan plan, ClusterImage image, Access access) {
    return plan instanceof ChangePlan.Accepted accepted
        ? ManualPermission.denial(
                MirrorPermissions.of(accepted, image.mirrors()), access, image.acls())
            .<ChangePlan>map(ChangePlan.Rejected::new)
            .orElse(plan)
        : plan;
  }

  private void onResult(
      ChangePlan.Accepted plan,
      MirrorChange.Result result,
      Caller caller,
      Optional<Runnable> retry) {
    WireError error = WireError.of(result.errorCode());
    if (error == WireError.NONE) {
      onSuccess(plan, result.problems(), caller);
    } else if (error == WireError.INVALID_UPDATE_VERSION && retry.isPresent()) {
      awaitImage(plan, retry.get()); // the image then has a later step
    } else if (error == WireError.REQUEST_TIMED_OUT) {
      onTimeout(caller);
    } else {
      caller
          .rejected()
          .accept(
              new Denial(error, result.message().orElse("The controller rejected the change.")));
    }
  }

  private void onSuccess(
      ChangePlan.Accepted plan, List<MirrorChange.Problem> problems, Caller caller) {
    if (problems.isEmpty()) {
      awaitImage(plan, () -> caller.done().accept(new Changed(plan.topics())));
      return;
    }
    List<String> topics = problems.stream().map(MirrorChange.Problem::topic).distinct().toList();
    String except = ChangePlans.list(topics);
    var denial =
        new Denial(
            WireError.INVALID_REQUEST,
            "The change was made, except for %s. %s"
                .formatted(except, problems.getFirst().message()),
            true);
    caller.rejected().accept(denial);
  }

  private void awaitImage(ChangePlan.Accepted plan, Runnable then) {
    MetadataLag.await(
        cluster,
        home,
        image -> plan.isApplied().test(image.mirrors()),
        then,
        cluster.nowMs() + VISIBILITY_TIMEOUT_MS);
  }

  private void onTimeout(Caller caller) {
    var denial =
        new Denial(
            WireError.REQUEST_TIMED_OUT,
            "Timed out waiting for the active controller. To see whether the change was made, run: %s mirror status"
                .formatted(ProgramName.DURE));
    caller.rejected().accept(denial);
  }
}
