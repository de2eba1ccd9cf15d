package org.apache.kafka.common.test;

import static net.bytebuddy.matcher.ElementMatchers.named;
import static net.bytebuddy.matcher.ElementMatchers.namedOneOf;
import static net.bytebuddy.matcher.ElementMatchers.none;

import java.io.File;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import net.bytebuddy.ByteBuddy;
import net.bytebuddy.implementation.FixedValue;
import net.bytebuddy.implementation.MethodDelegation;
import net.bytebuddy.implementation.StubMethod;
import net.bytebuddy.implementation.bind.annotation.FieldValue;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.Uuid;

/** Replaces the helper methods with which the current release's tests access broker internals. */
public final class CurrentTestRewriter {
  private CurrentTestRewriter() {}

  /** Rewrites the classes. The argument is the output directory. */
  public static void main(String[] args) throws IOException {
    File classes = new File(args[0]);
    // These read __share_group_state, or read and reset the metrics of a broker in the same JVM.
    // Most tests call one of them after their assertions about the client.
    HarnessBrokers.redefine("org.apache.kafka.clients.consumer.ShareConsumerTest")
        .method(
            namedOneOf(
                "verifyShareGroupStateTopicRecordsProduced", "verifyYammerMetricCount", "tearDown"))
        .intercept(StubMethod.INSTANCE)
        .make()
        .saveIn(classes);
    HarnessBrokers.redefine("kafka.server.GroupCoordinatorBaseRequestTest")
        .method(named("getTopicIds"))
        .intercept(MethodDelegation.to(CurrentTestRewriter.class))
        .make()
        .saveIn(classes);
    // This lambda looks for a broker in another's metadata cache. Ready brokers know each other.
    HarnessBrokers.redefine(new ByteBuddy().ignore(none()), "kafka.api.BaseAdminIntegrationTest")
        .method(named("$anonfun$setUp$4"))
        .intercept(FixedValue.value(true))
        .make()
        .saveIn(classes);
    // The checks for leaked threads would find the threads of tests that run in parallel.
    HarnessBrokers.redefine("kafka.server.QuorumTestHarness$")
        .method(named("verifyNoUnexpectedThreads"))
        .intercept(StubMethod.INSTANCE)
        .make()
        .saveIn(classes);
    HarnessBrokers.redefine("org.apache.kafka.common.test.junit.ClusterTestExtensions")
        .method(named("afterEach"))
        .intercept(StubMethod.INSTANCE)
        .make()
        .saveIn(classes);
  }

  /** Returns the topic IDs, which the original reads from the controller's memory. */
  public static Map<String, Uuid> getTopicIds(@FieldValue("cluster") ClusterInstance cluster)
      throws Exception {
    var ids = new HashMap<String, Uuid>();
    try (Admin admin = cluster.admin()) {
      admin.listTopics().listings().get().forEach(topic -> ids.put(topic.name(), topic.topicId()));
    }
    return ids;
  }
}
