package io.dure.it.release;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;

/**
 * The data that releases since e4e672d3 store in addition to {@link SampleData}: a credential, a
 * quota, and records that were acknowledged from the journal or from memory.
 */
final class NewerSampleData {
  private static final List<String> TOPICS = List.of("journaled", "replicated");
  private static final List<String> VALUES =
      IntStream.range(0, 30).mapToObj(i -> "value " + i).toList();
  private static final ScramCredentialInfo CREDENTIAL =
      new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4096);
  private static final ClientQuotaEntity CLIENT =
      new ClientQuotaEntity(Map.of(ClientQuotaEntity.CLIENT_ID, "limited"));
  private static final String QUOTA = "producer_byte_rate";

  private NewerSampleData() {}

  /**
   * Stores the data. The broker must be killed immediately afterwards, while both logs are still
   * marked as unflushed.
   */
  static void store(String bootstrap) throws Exception {
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", bootstrap))) {
      var user = new UserScramCredentialUpsertion("alice", CREDENTIAL, "sample password");
      admin.alterUserScramCredentials(List.of(user)).all().get();
      var limit = new ClientQuotaAlteration.Op(QUOTA, 1e6);
      admin
          .alterClientQuotas(List.of(new ClientQuotaAlteration(CLIENT, List.of(limit))))
          .all()
          .get();
      var journaled = new NewTopic("journaled", 1, (short) 1).configs(Map.of("retention.ms", "-1"));
      var replicated =
          new NewTopic("replicated", 1, (short) 1)
              .configs(Map.of("retention.ms", "-1", "durability", "replicated"));
      admin.createTopics(List.of(journaled, replicated)).all().get();
    }
    try (var producer = SampleData.producer(bootstrap, Map.of())) {
      for (String value : VALUES) {
        for (String topic : TOPICS) {
          producer.send(new ProducerRecord<>(topic, value)).get();
        }
      }
    }
  }

  static void check(String bootstrap) throws Exception {
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", bootstrap))) {
      assertThat(admin.describeUserScramCredentials().description("alice").get().credentialInfos())
          .containsExactly(CREDENTIAL);
      assertThat(admin.describeClientQuotas(ClientQuotaFilter.all()).entities().get())
          .containsEntry(CLIENT, Map.of(QUOTA, 1e6));
    }
    for (String topic : TOPICS) {
      var records = SampleData.read(bootstrap, new TopicPartition(topic, 0), VALUES.size());
      assertThat(SampleData.values(records)).isEqualTo(VALUES);
    }
  }
}
