package io.dure.controller.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.controller.TestCluster;
import io.dure.controller.api.Command;
import io.dure.controller.api.CommandResult;
import io.dure.metadata.QuotaEntity;
import io.dure.metadata.format.MetadataCodec;
import io.dure.security.Acl;
import io.dure.security.AclFilter;
import io.dure.security.AclOperation;
import io.dure.security.PermissionType;
import io.dure.security.ResourcePattern;
import io.dure.security.ResourceType;
import io.dure.security.ScramCredential;
import io.dure.security.ScramMechanism;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests the commands that change ACLs, credentials and quotas. */
class SecurityCommandsTest {
  private static final String FEATURE = "dure.security.version";

  /** The first record type that releases without ACL support cannot read. */
  private static final int FIRST_NEW_KIND = 50;

  private static final QuotaEntity ANN =
      QuotaEntity.of(Map.of(QuotaEntity.Kind.USER, Optional.of("ann")));

  private final TestCluster cluster = TestCluster.of(3);

  private static Acl acl(String topic) {
    return new Acl(
        ResourcePattern.literal(ResourceType.TOPIC, topic),
        "User:ann",
        Acl.ANY_HOST,
        AclOperation.READ,
        PermissionType.ALLOW);
  }

  private static Command create(Acl... acls) {
    return new Command.CreateAcls(List.of(acls));
  }

  private static Command delete(AclFilter... filters) {
    return new Command.DeleteAcls(List.of(filters));
  }

  private static Command.CredentialChange set(
      String user, ScramMechanism mechanism, int iterations) {
    return new Command.CredentialChange(
        user,
        Optional.of(mechanism),
        Optional.of(new ScramCredential("c2FsdA==", "c3RvcmVk", "c2VydmVy", iterations)));
  }

  private static Command.CredentialChange remove(String user, ScramMechanism mechanism) {
    return new Command.CredentialChange(user, Optional.of(mechanism), Optional.empty());
  }

  private Map<String, CommandResult.Result> alter(Command.CredentialChange... changes) {
    CommandResult result = cluster.execute(new Command.AlterCredentials(List.of(changes)));
    return ((CommandResult.CredentialsAltered) result).users();
  }

  private static Command quota(String key, Optional<Double> value, boolean validateOnly) {
    return new Command.AlterQuotas(
        List.of(new Command.QuotaChange(ANN, Map.of(key, value))), validateOnly);
  }

  private static CommandResult.Result rejection(CommandResult result) {
    assertThat(result).isInstanceOf(CommandResult.Rejected.class);
    return ((CommandResult.Rejected) result).result();
  }

  private boolean hasNewKinds() {
    return cluster.log.stream()
        .anyMatch(record -> MetadataCodec.encode(record)[0] >= FIRST_NEW_KIND);
  }

  @Test
  void aclCreationIsIdempotent() {
    cluster.execute(create(acl("a"), acl("a"), acl("b")));
    int before = cluster.log.size();
    cluster.execute(create(acl("a"), acl("b")));

    assertThat(cluster.image.acls().size()).isEqualTo(2);
    assertThat(cluster.log).hasSize(before);
  }

  @Test
  void aclMatchedByTwoFiltersIsDeletedOnceAndReturnedTwice() {
    cluster.execute(create(acl("a"), acl("b"), acl("c")));

    var deleted =
        (CommandResult.AclsDeleted)
            cluster.execute(
                delete(AclFilter.of(acl("a")), AclFilter.of(acl("a")), AclFilter.of(acl("x"))));

    assertThat(deleted.byFilter()).containsExactly(List.of(acl("a")), List.of(acl("a")), List.of());
    assertThat(cluster.image.acls().size()).isEqualTo(2);
    cluster.takeOver(2);
    assertThat(cluster.image.acls().contains(acl("a"))).isFalse();
  }

  @Test
  void oversizedAclRequestIsRejectedEntirely() {
    List<Acl> many = new ArrayList<>();
    for (int i = 0; i <= 10_000; i++) {
      many.add(acl("t" + i));
    }
    assertThat(rejection(cluster.execute(new Command.CreateAcls(many))).error())
        .isEqualTo(WireError.POLICY_VIOLATION);
    List<Acl> large = new ArrayList<>();
    for (int i = 0; i < 200; i++) {
      large.add(acl("t".repeat(30_000) + i));
    }
    assertThat(rejection(cluster.execute(new Command.CreateAcls(large))).error())
        .isEqualTo(WireError.POLICY_VIOLATION);
    assertThat(cluster.image.acls().size()).isZero();

    cluster.execute(new Command.CreateAcls(many.subList(0, 10_000)));
    cluster.execute(create(many.getLast()));
    assertThat(rejection(cluster.execute(delete(AclFilter.ALL))).message().orElseThrow())
        .isEqualTo("Cannot remove more than 10000 acls in a single delete operation.");
    assertThat(cluster.image.acls().size()).isEqualTo(10_001);
  }

  @Test
  void deleteWithTooManyWildcardFiltersIsRejected() {
    cluster.execute(create(acl("a")));
    AclFilter[] filters = new AclFilter[11];
    Arrays.fill(filters, AclFilter.ALL);

    assertThat(rejection(cluster.execute(delete(filters))).error())
        .isEqualTo(WireError.INVALID_REQUEST);
  }

  @Test
  void credentialChangesSucceedOrFailPerUser() {
    Map<String, CommandResult.Result> results =
        alter(
            remove("nobody", ScramMechanism.SHA_256),
            set("ann", ScramMechanism.SHA_256, 4_096),
            set("twice", ScramMechanism.SHA_256, 4_096),
            set("twice", ScramMechanism.SHA_512, 4_096),
            set("low", ScramMechanism.SHA_256, 4_095),
            set("high", ScramMechanism.SHA_512, 16_385),
            set("", ScramMechanism.SHA_512, 4_096),
            new Command.CredentialChange("unknown", Optional.empty(), Optional.empty()));

    assertThat(results.get("ann")).isEqualTo(CommandResult.Result.DONE);
    assertThat(results.get("nobody").error()).isEqualTo(WireError.RESOURCE_NOT_FOUND);
    assertThat(results.get("twice").error()).isEqualTo(WireError.DUPLICATE_RESOURCE);
    assertThat(results.get("low").message()).contains("Too few iterations");
    assertThat(results.get("high").message()).contains("Too many iterations");
    assertThat(results.get("").error()).isEqualTo(WireError.UNACCEPTABLE_CREDENTIAL);
    assertThat(results.get("unknown").error()).isEqualTo(WireError.UNSUPPORTED_SASL_MECHANISM);
    assertThat(cluster.image.credentials().users()).containsExactly("ann");

    assertThat(alter(remove("ann", ScramMechanism.SHA_256)).get("ann").isDone()).isTrue();
    assertThat(cluster.image.credentials().users()).isEmpty();
  }

  @Test
  void quotasAreSetAndRemovedByKey() {
    cluster.execute(quota("producer_byte_rate", Optional.of(5.0), false));
    int before = cluster.log.size();
    cluster.execute(quota("producer_byte_rate", Optional.of(5.0), false));
    cluster.execute(quota("consumer_byte_rate", Optional.empty(), false));
    cluster.execute(quota("producer_byte_rate", Optional.of(6.0), true));

    assertThat(cluster.log).hasSize(before);
    assertThat(cluster.image.quotas().of(ANN)).containsOnly(Map.entry("producer_byte_rate", 5.0));
    cluster.execute(quota("producer_byte_rate", Optional.empty(), false));
    assertThat(cluster.image.quotas().all()).isEmpty();
  }
}
