package io.dure.it.queue;

import static io.dure.it.fixture.ShareQueue.process;
import static io.dure.it.fixture.ShareQueue.take;
import static org.apache.kafka.clients.consumer.AcknowledgeType.ACCEPT;
import static org.apache.kafka.clients.consumer.AcknowledgeType.REJECT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dure.it.fixture.SecureFork;
import io.dure.it.fixture.ShareQueue;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.errors.GroupAuthorizationException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests share consumers with TLS, passwords and ACLs. */
@Tag("soak")
@Timeout(300)
class ShareSecurityIT {
  @Test
  void workerNeedsOnlyReadPermissionForGroupAndTopic(@TempDir Path directory) throws Exception {
    try (SecureFork cluster = SecureFork.start(3, directory);
        ShareQueue queue = as("admin", cluster)) {
      cluster.create("worker", "--read", "jobs", "--group", "jobs");
      cluster.create("outsider", "--read", "jobs", "--group", "other");
      cluster.create("blind", "--read", "other", "--group", "jobs");
      queue.enableDeadLetters();
      queue.create();
      queue.send("good", "poison");

      try (ShareQueue outsider = as("outsider", cluster);
          ShareQueue blind = as("blind", cluster);
          ShareQueue worker = as("worker", cluster)) {
        assertDenied(outsider, GroupAuthorizationException.class);
        assertDenied(blind, TopicAuthorizationException.class);

        assertThat(process(worker.consumer(), 2, it -> it.offset() == 0 ? ACCEPT : REJECT))
            .hasToString("[good#1, poison#1]");
        assertThatThrownBy(() -> worker.awaitDeadLetter("poison"))
            .isInstanceOf(TopicAuthorizationException.class);
      }
      assertThat(queue.awaitDeadLetter("poison").key()).isEqualTo("p");
      assertThat(queue.awaitCompleted(2).failed()).isOne();
    }
  }

  private static void assertDenied(ShareQueue queue, Class<? extends Exception> error) {
    try (var consumer = queue.consumer()) {
      assertThatThrownBy(() -> take(consumer)).isInstanceOf(error);
    }
  }

  private static ShareQueue as(String user, SecureFork cluster) throws IOException {
    Map<String, String> client = new HashMap<>(cluster.settings(user));
    client.put("bootstrap.servers", cluster.bootstrap(3));
    return new ShareQueue(client, "jobs");
  }
}
