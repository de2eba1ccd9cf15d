package io.dure.backup.core;

import static io.dure.security.PermissionType.ALLOW;
import static io.dure.security.PermissionType.DENY;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.backup.core.MetadataRules.Reason;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.ConfigResource;
import io.dure.metadata.MetadataRecord;
import io.dure.metadata.QuotaEntity;
import io.dure.security.Acl;
import io.dure.security.AclOperation;
import io.dure.security.PermissionType;
import io.dure.security.ResourcePattern;
import io.dure.security.ResourceType;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class MetadataRulesTest {
  private final NavigableSet<String> topics = new TreeSet<>();
  private final NavigableSet<String> groups = new TreeSet<>();
  private boolean isOpen;
  private ClusterImage image = ClusterImage.EMPTY;
  private Set<String> startupKeys = Set.of();

  private MetadataRules.Selection select(MetadataRecord... records) {
    var existing = new MetadataRules.Existing(image, topics, groups, isOpen, startupKeys, 600_000);
    return MetadataRules.select(List.of(records), List.of("shop.orders", "logs"), existing);
  }

  private static MetadataRecord setting(String key, String value) {
    return new MetadataRecord.ConfigChanged(ConfigResource.ALL_BROKERS, key, Optional.of(value));
  }

  /** A name that ends with a dot is a prefix. */
  private static MetadataRecord acl(PermissionType permission, String name) {
    return acl(permission, ResourceType.TOPIC, name);
  }

  private static MetadataRecord acl(PermissionType permission, ResourceType type, String name) {
    ResourcePattern pattern =
        name.endsWith(".")
            ? ResourcePattern.prefixed(type, name)
            : ResourcePattern.literal(type, name);
    return new MetadataRecord.AclCreated(
        new Acl(pattern, "User:a", "*", AclOperation.READ, permission));
  }

  private static MetadataRecord quota(Optional<String> user) {
    return new MetadataRecord.QuotaChanged(
        QuotaEntity.of(Map.of(QuotaEntity.Kind.USER, user)),
        "producer_byte_rate",
        Optional.of(1.0));
  }

  @Test
  void startupValueIsNeverOverridden() {
    MetadataRecord retention = setting("log.retention.ms", "1");
    assertThat(select(retention).added()).containsExactly(retention);

    startupKeys = Set.of("log.retention.ms");
    assertThat(select(retention).omitted()).containsOnlyKeys(Reason.STARTUP_VALUE);
  }

  @Test
  void retentionOfPointsIsNeverShortened() {
    assertThat(select(setting("backup.retention.ms", "599999")).added()).isEmpty();
    assertThat(select(setting("backup.retention.ms", "600001")).added()).hasSize(1);
  }

  @Test
  void aclThatCoversAnExistingTopicAppliesOnlyToTheRestoredOnes() {
    topics.add("shop.ledger");

    assertThat(select(acl(DENY, "shop.ledger"), acl(ALLOW, "*"), acl(ALLOW, "other.")).added())
        .containsExactly(acl(ALLOW, "shop.orders"), acl(ALLOW, "logs"), acl(ALLOW, "other."));
  }

  @Test
  void omittedDenialGivesNoAccessThatTheSourceDenied() {
    topics.add("shop.ledger");

    assertThat(select(acl(ALLOW, "shop.future."), acl(DENY, "shop.")).added())
        .containsExactly(acl(DENY, "shop.orders"));
  }

  @Test
  void defaultQuotaIsRestoredOnlyIntoAClusterWithoutTopics() {
    MetadataRecord ofAll = quota(Optional.empty());
    MetadataRecord ofOne = quota(Optional.of("a"));
    assertThat(select(ofAll, ofOne).added()).containsExactly(ofAll, ofOne);

    topics.add("ledger");
    assertThat(select(ofAll, ofOne).added()).containsExactly(ofOne);
  }

  @Test
  void clientThatHasAQuotaGetsNoFurtherOne() {
    var client = QuotaEntity.of(Map.of(QuotaEntity.Kind.CLIENT_ID, Optional.of("app")));
    image =
        image.apply(
            List.of(
                new MetadataRecord.QuotaChanged(client, "producer_byte_rate", Optional.of(9e6))),
            1);
    topics.add("ledger");

    assertThat(
            select(new MetadataRecord.QuotaChanged(client, "consumer_byte_rate", Optional.of(1e3)))
                .omitted())
        .containsOnlyKeys(Reason.EXISTING_CLIENTS);
  }

  @Test
  void aclThatCoversAnExistingGroupIsOmitted() {
    topics.add("ledger");
    groups.add("mine");
    MetadataRecord other = acl(ALLOW, ResourceType.GROUP, "other");

    assertThat(select(acl(ALLOW, ResourceType.GROUP, "*"), other).added()).containsExactly(other);
  }

  @Test
  void aclsOfTheClusterAreOmittedIfTheyCouldLockOutItsClients() {
    topics.add("ledger");
    MetadataRecord grant = acl(ALLOW, ResourceType.CLUSTER, ResourceType.CLUSTER_NAME);
    assertThat(select(grant).added()).containsExactly(grant);
    assertThat(select(grant, acl(DENY, ResourceType.CLUSTER, ResourceType.CLUSTER_NAME)).added())
        .isEmpty();

    isOpen = true;
    assertThat(select(grant).added()).isEmpty();
  }
}
