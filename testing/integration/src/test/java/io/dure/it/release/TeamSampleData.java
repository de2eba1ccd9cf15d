package io.dure.it.release;

import static io.dure.it.release.SampleData.run;
import static io.dure.security.ScramMechanism.SHA_256;
import static org.apache.kafka.clients.admin.ScramMechanism.SCRAM_SHA_256;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.cli.client.DureAdmin;
import io.dure.client.ScramKeys;
import io.dure.it.fixture.BackupClient;
import io.dure.metadata.password.PasswordChange;
import io.dure.rpc.PasswordAdminRequest.ChangePassword;
import io.dure.rpc.PasswordAdminRequest.DescribePassword;
import io.dure.security.ScramCredential;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

/**
 * The data of {@code dure.version} 4, which releases since 0.5.0 store in addition to {@link
 * MeasuredSampleData}: a team, a rotated password, schemas, the offsets of a deleted topic, a
 * restored topic whose retention is paused, and a restore point with all of these. Only the
 * previous password expires, so the check does not depend on it.
 */
final class TeamSampleData {
  /** Roles require an authorizer. */
  static final List<String> OPTIONS =
      List.of(
          "-c",
          "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
          "-c",
          "super.users=User:ANONYMOUS",
          "-c",
          "allow.everyone.if.no.acl.found=true");

  private static final TopicPartition LEDGER = new TopicPartition("ledger", 0);
  private static final String ANCIENT = "ancient";
  private static final String REVIVED = "revived";
  private static final long YEAR_MS = 365 * 86_400_000L;

  private TeamSampleData() {}

  static void store(String bootstrap) throws Exception {
    run(bootstrap, "team create web --storage 3GiB --partitions 17 --require partitions<=5");
    storeRotatedPassword(bootstrap);
    run(bootstrap, "team add web ann --role owner");
    run(bootstrap, "team share web bob --read web.orders");
    run(bootstrap, "schema register sizes " + schemaFile("\"S\""));
    run(bootstrap, "schema register sizes " + schemaFile("\"S\", \"M\""));

    try (var client = new BackupClient(bootstrap, Map.of());
        var producer = client.producer(Map.of())) {
      client.create(
          LEDGER.topic(),
          1,
          Map.of("retention.ms", "-1", "restore.window.ms", Long.toString(100 * YEAR_MS)));
      client.produce(LEDGER.topic(), 0, 5);
      run(bootstrap, "group reset auditors --topic ledger --to 3 --create");
      run(bootstrap, "topic delete ledger --yes");

      // A record of 1970 outlives a retention of 50 years only because it was restored.
      client.create(ANCIENT, 1, Map.of("retention.ms", "-1"));
      producer.send(new ProducerRecord<>(ANCIENT, 0, 1_000L, "key", ANCIENT)).get();
      client.takePoint();
      run(
          bootstrap,
          "backup restore --topic ancient --as revived --yes --config retention.ms="
              + 50 * YEAR_MS);
      client.takePoint();
    }
  }

  /** The commands for users require a SASL listener, which the sample's broker does not have. */
  private static void storeRotatedPassword(String bootstrap) throws Exception {
    byte[] salt = ScramKeys.newSalt();
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", bootstrap))) {
      var info = new ScramCredentialInfo(SCRAM_SHA_256, ScramCredential.ITERATIONS);
      byte[] previous = "previous password".getBytes(StandardCharsets.UTF_8);
      admin
          .alterUserScramCredentials(
              List.of(new UserScramCredentialUpsertion("ann", info, previous, salt)))
          .all()
          .get();
    }
    byte[] salted =
        ScramKeys.saltedPassword(SHA_256, "next password", salt, ScramCredential.ITERATIONS);
    var next =
        Map.of(SHA_256, ScramKeys.credential(SHA_256, salt, salted, ScramCredential.ITERATIONS));
    dureAdmin(bootstrap).call(new ChangePassword(new PasswordChange.Rotate("ann", next, YEAR_MS)));
  }

  private static DureAdmin dureAdmin(String bootstrap) {
    return DureAdmin.of(Map.of("bootstrap.servers", bootstrap), 60_000);
  }

  /** Verifies the data. Must follow {@link MeasuredSampleData#check}, which awaits retention. */
  static void check(String bootstrap) throws Exception {
    assertThat(run(bootstrap, "team show web -o json"))
        .contains("User:ann", "User:bob", "web.orders", "partitions<=5", ":17", ":" + (3L << 30));
    assertThat(dureAdmin(bootstrap).call(new DescribePassword("ann")).salts())
        .containsOnlyKeys(SHA_256);
    assertThat(run(bootstrap, "schema show sizes")).contains("\"M\"");
    assertThat(run(bootstrap, "schema show sizes --version 1"))
        .contains("\"S\"")
        .doesNotContain("\"M\"");

    try (var client = new BackupClient(bootstrap, Map.of())) {
      assertThat(client.values(REVIVED)).isEqualTo(List.of(ANCIENT));
      assertThat(client.offsets("auditors")).isEmpty();
      run(bootstrap, "topic restore ledger");
      BackupClient.eventually().until(() -> client.offsets("auditors").equals(Map.of(LEDGER, 3L)));
    }
  }

  private static Path schemaFile(String symbols) throws Exception {
    Path file = Files.createTempFile("size-", ".avsc");
    file.toFile().deleteOnExit();
    return Files.writeString(
        file, "{\"type\": \"enum\", \"name\": \"Size\", \"symbols\": [%s]}".formatted(symbols));
  }
}
