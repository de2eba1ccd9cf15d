package io.dure.it.release;

import static io.dure.it.release.SampleData.run;
import static org.apache.kafka.clients.admin.ScramMechanism.SCRAM_SHA_256;
import static org.apache.kafka.clients.admin.ScramMechanism.SCRAM_SHA_512;
import static org.apache.kafka.common.config.ConfigResource.Type.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dure.it.fixture.BackupClient;
import io.dure.it.fixture.DureProcess;
import io.dure.security.ScramCredential;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialDeletion;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.InvalidRecordException;

/**
 * The data of {@code dure.version} 5, which releases since 0.6.0 store in addition to {@link
 * TeamSampleData}: a topic that validates its records, the roles analyst and creator, the prefix of
 * a deleted team, two credentials that are not one password, a copy whose schemas are in another
 * registry, and a restore point with all of these. None of it expires.
 */
final class ValidatedSampleData {
  private static final String VALIDATED = "validated";
  private static final String FOREIGN = "foreign";
  private static final String USER = "two-passwords";
  private static final String RECORD = "{\"total\":5}";
  private static final Map<String, String> SETTINGS =
      Map.of(
          "retention.ms", "-1",
          "schema.validation", "reject",
          "record.rule", "value.total >= 0",
          "confluent.value.schema.validation", "true",
          "description", "Sales, with a rule");

  private ValidatedSampleData() {}

  /**
   * @param source the address of another cluster
   */
  static void store(String bootstrap, String source) throws Exception {
    try (var client = new BackupClient(bootstrap, Map.of());
        var other = new BackupClient(source, Map.of())) {
      run(bootstrap, "schema register validated-value " + schemaFile());
      client.create(VALIDATED, 1, SETTINGS);
      run(bootstrap, "produce validated -m " + RECORD);

      run(bootstrap, "team add web web-eve --role analyst --yes");
      run(bootstrap, "team add web web-app --role creator --yes");
      run(bootstrap, "team create former");
      client.create("former.orders", 1, Map.of());
      run(bootstrap, "team delete former --yes");

      // Without a record of level 5, credentials with this iteration count are one password.
      for (ScramMechanism mechanism : List.of(SCRAM_SHA_256, SCRAM_SHA_512)) {
        var info = new ScramCredentialInfo(mechanism, ScramCredential.ITERATIONS);
        var credential = new UserScramCredentialUpsertion(USER, info, "for " + mechanism);
        client.admin().alterUserScramCredentials(List.of(credential)).all().get();
      }

      other.create(FOREIGN, 1, Map.of("retention.ms", "-1"));
      run(source, "schema register foreign " + schemaFile());
      run(source, "produce foreign -m " + RECORD);
      run(bootstrap, "mirror create foreign --topics foreign --from " + source);
      BackupClient.eventually().ignoreExceptions().until(() -> client.values(FOREIGN).size() == 1);
      run(bootstrap, "mirror pause foreign");
      client.takePoint();
    }
  }

  static void check(String bootstrap) throws Exception {
    try (var client = new BackupClient(bootstrap, Map.of());
        var producer = client.producer(Map.of())) {
      for (var setting : SETTINGS.entrySet()) {
        assertThat(client.get(TOPIC, VALIDATED, setting.getKey())).isEqualTo(setting.getValue());
      }
      assertThat(run(bootstrap, "consume validated --to-end")).startsWith(RECORD);
      run(bootstrap, "produce validated -m " + RECORD);
      assertThatThrownBy(producer.send(new ProducerRecord<>(VALIDATED, "no schema"))::get)
          .hasCauseInstanceOf(InvalidRecordException.class);

      assertThat(run(bootstrap, "team show web"))
          .containsPattern("web-eve +analyst")
          .containsPattern("web-app +creator");
      assertThat(DureProcess.run(bootstrap, "", "team", "create", "former").errors())
          .contains("--adopt");

      var deletion = new UserScramCredentialDeletion(USER, SCRAM_SHA_256);
      client.admin().alterUserScramCredentials(List.of(deletion)).all().get();
      assertThat(
              client
                  .admin()
                  .describeUserScramCredentials()
                  .description(USER)
                  .get()
                  .credentialInfos())
          .extracting(ScramCredentialInfo::mechanism)
          .containsExactly(SCRAM_SHA_512);

      assertThat(client.get(TOPIC, FOREIGN, "registry.id")).isNotBlank().isNotEqualTo("local");
      assertThat(client.values(FOREIGN)).hasSize(1);
    }
  }

  private static Path schemaFile() throws Exception {
    Path file = Files.createTempFile("sale-", ".avsc");
    file.toFile().deleteOnExit();
    return Files.writeString(
        file,
        """
        {"type": "record", "name": "Sale", "fields": [{"name": "total", "type": "long"}]}
        """);
  }
}
