package io.dure.share.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.broker.FakeCluster;
import io.dure.broker.request.Allowance;
import io.dure.broker.request.Delegation;
import io.dure.broker.request.FakeAccess;
import io.dure.broker.request.ResourcePermission;
import io.dure.metadata.Access;
import io.dure.metadata.ConfigResource;
import io.dure.metadata.MetadataRecord;
import io.dure.security.AclOperation;
import io.dure.security.Author;
import io.dure.security.ResourceType;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Dead letters are written only while their author could write them manually. */
class DeadLetterAuthorTest {
  private static final Author ANN = new Author("User:CN=ann at home", "::1");

  private final FakeCluster cluster = new FakeCluster();
  private final Set<ResourcePermission> granted = new HashSet<>();
  private boolean knowsAcls = true;

  DeadLetterAuthorTest() {
    cluster.write(
        new MetadataRecord.ConfigChanged(
            ConfigResource.group("g"),
            "errors.deadletterqueue.author",
            Optional.of(ANN.toString())));
  }

  private String denial(String group, Optional<String> copied) {
    var delegation =
        new Delegation(
            it ->
                Optional.<Access>of(FakeAccess.of(granted))
                    .filter(_ -> knowsAcls && it.equals(ANN)),
            (_, _) -> Allowance.UNLIMITED,
            (_, _) -> {});
    return DeadLetterAuthor.of(delegation, cluster.image(), group)
        .denial("dlq.g", copied)
        .orElse("");
  }

  private void grant(AclOperation operation, String topic) {
    granted.add(new ResourcePermission(operation, ResourceType.TOPIC, topic));
  }

  @Test
  void authorNeedsWriteCreateAndForCopiesRead() {
    Optional<String> orders = Optional.of("orders");
    assertThat(denial("g", orders)).contains(ANN.principal(), "WRITE", "'dlq.g'");
    grant(AclOperation.WRITE, "dlq.g");
    assertThat(denial("g", Optional.empty())).contains("CREATE");
    cluster.topic("dlq.g", 1);
    assertThat(denial("g", Optional.empty())).isEmpty();
    assertThat(denial("g", orders)).contains("READ", "'orders'");
    grant(AclOperation.READ, "orders");
    assertThat(denial("g", orders)).isEmpty();

    knowsAcls = false;
    assertThat(denial("g", orders)).contains("not loaded");
  }

  @Test
  void settingsOfAnEarlierReleaseHaveNoAuthorAndKeepWorking() {
    assertThat(denial("earlier", Optional.of("orders"))).isEmpty();
  }
}
