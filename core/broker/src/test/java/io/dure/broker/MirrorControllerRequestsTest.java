package io.dure.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.controller.TestCluster;
import io.dure.metadata.MirrorChange;
import io.dure.metadata.MirroredPartition;
import io.dure.model.MirrorOptions;
import io.dure.model.MirrorSource;
import io.dure.rpc.MirrorRequest;
import io.dure.rpc.TypedRequest;
import io.dure.runtime.peer.RequestHandlers;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** The requests for mirrors, from the handler to a real controller. */
class MirrorControllerRequestsTest {
  private static final UUID MIRROR = new UUID(4, 1);

  private final TestCluster controller = TestCluster.of(1);
  private final RequestHandlers handlers = new RequestHandlers();

  private <R> R send(TypedRequest<R> request) {
    List<Optional<R>> responses = new ArrayList<>();
    handlers.handle(request, responses::add);
    return responses.getFirst().orElseThrow();
  }

  @Test
  void responsesCarryErrorsProblemsAndStates() {
    new ControllerRequestHandler(
            (command, done) -> done.accept(Optional.of(controller.execute(command))), new FakeRng())
        .registerWith(handlers);
    TopicId id = controller.freshId();
    var topic = new MirrorChange.FollowedTopic(id, "a", TopicId.ZERO, 1, Map.of("unknown", "1"));
    var follow = new MirrorRequest.Change(new MirrorChange.FollowTopics(MIRROR, 0, List.of(topic)));
    var source = new MirrorSource("127.0.0.1:1", Map.of());
    var create = new MirrorChange.Create(MIRROR, "old", "source", source, MirrorOptions.DEFAULTS);
    MirroredPartition next = MirroredPartition.INITIAL.completeAt(1);
    var update = new MirrorChange.PartitionUpdate(new PartitionId(id, 0), 0, next);

    assertThat(send(follow).errorCode()).isEqualTo(WireError.RESOURCE_NOT_FOUND.code());
    assertThat(send(new MirrorRequest.Change(create)).errorCode()).isZero();
    assertThat(send(follow).problems())
        .extracting(MirrorChange.Problem::topic)
        .containsExactly("a");
    assertThat(send(new MirrorRequest.UpdatePartitions(List.of(update))).states())
        .containsExactly(next);
  }
}
