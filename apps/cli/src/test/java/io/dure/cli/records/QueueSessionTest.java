package io.dure.cli.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.cli.client.ClusterOptions;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeShareGroupsResult;
import org.apache.kafka.clients.admin.ShareGroupDescription;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.internals.KafkaFutureImpl;
import org.junit.jupiter.api.Test;

class QueueSessionTest {
  private final KafkaFutureImpl<ShareGroupDescription> description = new KafkaFutureImpl<>();

  private Optional<String> notice() throws InterruptedException {
    var admin =
        (Admin)
            Proxy.newProxyInstance(
                Admin.class.getClassLoader(),
                new Class<?>[] {Admin.class},
                (_, _, _) -> new DescribeShareGroupsResult(Map.of("typo", description)));
    return new QueueSession(new ClusterOptions(), "typo", List.of("t"), new ConsumeRangeOptions())
        .creationNotice(admin);
  }

  @Test
  void missingQueueCausesANotice() throws InterruptedException {
    description.completeExceptionally(new GroupIdNotFoundException("typo"));

    assertThat(notice().orElseThrow())
        .contains("created queue typo with the default settings", "queue create typo");
  }

  @Test
  void existingQueueCausesNoNotice() throws InterruptedException {
    description.complete(
        new ShareGroupDescription("typo", List.of(), GroupState.EMPTY, Node.noNode(), 1, 1));

    assertThat(notice()).isEmpty();
  }

  @Test
  void deniedDescriptionDoesNotStopTheWorker() throws InterruptedException {
    description.completeExceptionally(new TopicAuthorizationException("other"));

    assertThat(notice()).isEmpty();
  }
}
