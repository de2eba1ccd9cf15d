package io.dure.metadata;

import io.dure.base.HeapSize;
import io.dure.base.TopicId;
import io.dure.metadata.team.Team;
import io.dure.metadata.team.TeamMember;
import io.dure.model.MirrorOptions;
import io.dure.security.Acl;
import io.dure.security.PreviousPassword;
import io.dure.security.ScramCredential;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Estimates the heap usage of the metadata on the controller, which has two images and the snapshot
 * buffers. Any broker may become the controller.
 *
 * <p>An ACL of a mirror takes about 2,000 bytes. A mirrored topic takes another 500 bytes, 600 per
 * partition, and usually 12 overrides. Names and values count six times their length.
 */
public final class MetadataSize {
  private static final int TOPIC_BYTES = 600;
  private static final int PARTITION_BYTES = 400;
  private static final int ACL_BYTES = 800;
  private static final int ENTRY_BYTES = 400;

  /** Reserved when the partition is created, because its leader's updates cannot be rejected. */
  private static final int MIRRORED_PARTITION_BYTES = 600;

  /** A range with one span and a few epochs. Its changes are never rejected. */
  private static final int REMOTE_RANGE_BYTES = 1_500;

  private static final int TIME_SECTION_BYTES = 130;

  /** A string is stored in two images, and up to four times in the snapshot buffers. */
  private static final int TEXT_COPIES = 6;

  private MetadataSize() {}

  /**
   * Returns the size of an image, including its deleted topics. The running time is linear in the
   * number of ACLs and other entries, but not of topics.
   */
  public static long of(ClusterImage image) {
    long bytes = image.topicIndex().heapBytes();
    for (ConfigResource.Kind kind : ConfigResource.Kind.values()) {
      for (String name : image.configs().names(kind)) {
        bytes += ofConfigs(name, image.configs().of(new ConfigResource(kind, name)));
      }
    }
    long[] aclBytes = {0};
    image.acls().forEach(acl -> aclBytes[0] += of(acl));
    for (String user : image.credentials().users()) {
      for (ScramCredential credential : image.credentials().of(user).values()) {
        bytes += ofCredential(user, Optional.of(credential));
      }
      bytes += ofPrevious(user, image.credentials().previous(user));
    }
    for (var quotas : image.quotas().all()) {
      bytes += quotas.values().size() * ofQuota(quotas.entity());
    }
    for (Team team : image.teams().all()) {
      bytes += of(team);
    }
    for (TeamMember member : image.teams().members()) {
      bytes += of(member);
    }
    bytes += (long) image.teams().released().size() * ENTRY_BYTES;
    int ofBackup = image.backup().restored().size() + image.backup().purged().size();
    for (MetadataRecord.RemoteRangeChanged it : image.backup().remote().values()) {
      bytes += REMOTE_RANGE_BYTES + (long) it.range().sections() * TIME_SECTION_BYTES;
    }
    return bytes + aclBytes[0] + ofMirrors(image) + (long) ofBackup * ENTRY_BYTES;
  }

  private static long ofMirrors(ClusterImage image) {
    MirrorsImage mirrors = image.mirrors();
    long[] bytes = {0};
    for (MirrorImage mirror : mirrors.all()) {
      bytes[0] += of(mirror);
      mirrors.aclsOf(mirror).forEach(acl -> bytes[0] += of(acl));
    }
    for (MirroredTopic topic : mirrors.topics().values()) {
      long partitions = image.topic(topic.id()).map(it -> it.partitions().size()).orElse(0);
      bytes[0] += of(topic) + partitions * MIRRORED_PARTITION_BYTES;
    }
    return bytes[0];
  }

  private static long of(Team team) {
    return (2L + team.rules().size()) * ENTRY_BYTES + ofText(team.text());
  }

  private static long of(TeamMember member) {
    return ENTRY_BYTES + ofText(member.principal() + member.team());
  }

  private static long of(MirroredTopic topic) {
    return ENTRY_BYTES + ofText(topic.name());
  }

  private static long of(MirrorImage mirror) {
    MirrorOptions options = mirror.options();
    return Stream.of(
                List.of(mirror.name(), mirror.sourceClusterId(), mirror.source().bootstrap()),
                options.topics(),
                options.excludedTopics(),
                options.groups(),
                mirror.activeSwitch().map(MirrorImage.Switch::accepted).orElse(List.of()),
                mirror.remaining().stream().map(it -> it.name() + it.message()).toList())
            .flatMap(List::stream)
            .mapToLong(text -> ENTRY_BYTES + ofText(text))
            .sum()
        + ofConfigs("", mirror.source().settings());
  }

  public static long of(TopicImage topic) {
    return TOPIC_BYTES
        + (long) topic.partitions().size() * PARTITION_BYTES
        + ofText(topic.name())
        + (topic.storageName().equals(topic.name()) ? 0 : ofText(topic.storageName()))
        + ofConfigs("", topic.configs());
  }

  /**
   * Returns an upper bound on how much these records increase the size of the image; negative if it
   * shrinks.
   */
  public static long growth(ClusterImage image, List<MetadataRecord> records) {
    Set<TopicId> mirrored = new HashSet<>();
    for (MetadataRecord record : records) {
      if (record instanceof MetadataRecord.MirroredTopicChanged changed) {
        mirrored.add(changed.topic().id());
      }
    }
    long bytes = 0;
    for (MetadataRecord record : records) {
      bytes += growth(image, record);
      if (record instanceof MetadataRecord.PartitionCreated created) {
        TopicId topic = created.partition().topic();
        if (mirrored.contains(topic) || image.mirrors().topic(topic).isPresent()) {
          bytes += MIRRORED_PARTITION_BYTES;
        }
      }
    }
    return bytes;
  }

  private static long growth(ClusterImage image, MetadataRecord record) {
    return switch (record) {
      case MetadataRecord.TopicCreated r -> TOPIC_BYTES + ofText(r.name());
      case MetadataRecord.StorageNameSet r -> ofText(r.storageName());
      case MetadataRecord.PartitionCreated _ -> PARTITION_BYTES;
      case MetadataRecord.TopicConfigured r ->
          ofConfig("", r.key(), r.value())
              - ofConfig("", r.key(), image.topic(r.topic()).map(t -> t.configs().get(r.key())));
      case MetadataRecord.ConfigChanged r -> {
        String name = r.resource().name();
        var before = Optional.ofNullable(image.configs().of(r.resource()).get(r.key()));
        yield ofConfig(name, r.key(), r.value()) - ofConfig(name, r.key(), before);
      }
      case MetadataRecord.AclCreated r -> of(r.acl());
      case MetadataRecord.ScramCredentialChanged r ->
          ofCredential(r.user(), r.credential())
              - ofCredential(r.user(), image.credentials().of(r.mechanism(), r.user()));
      case MetadataRecord.PreviousPasswordChanged r ->
          ofPrevious(r.user(), r.password())
              - ofPrevious(r.user(), image.credentials().previous(r.user()));
      case MetadataRecord.QuotaChanged r -> {
        boolean existed = image.quotas().of(r.entity()).containsKey(r.key());
        yield ((r.value().isPresent() ? 1 : 0) - (existed ? 1 : 0)) * ofQuota(r.entity());
      }
      case MetadataRecord.TeamChanged r ->
          of(r.team()) - image.teams().team(r.team().name()).map(MetadataSize::of).orElse(0L);
      case MetadataRecord.TeamMemberChanged r -> of(r.member());
      case MetadataRecord.MirrorChanged r ->
          of(r.mirror())
              - image.mirrors().mirror(r.mirror().name()).map(MetadataSize::of).orElse(0L);
      case MetadataRecord.MirroredTopicChanged r ->
          image.mirrors().topic(r.topic().id()).isPresent() ? 0 : of(r.topic());
      case MetadataRecord.MirroredAclChanged r -> r.owned() ? of(r.acl()) : 0;
      case MetadataRecord.TopicRestoredFromBackup _ -> ENTRY_BYTES;
      default -> 0;
    };
  }

  private static long ofText(String text) {
    return TEXT_COPIES * (HeapSize.of(text) - HeapSize.of(""));
  }

  private static long of(Acl acl) {
    return ACL_BYTES + ofText(acl.resource().name()) + ofText(acl.principal()) + ofText(acl.host());
  }

  private static long ofConfigs(String resource, Map<String, String> configs) {
    long bytes = 0;
    for (Map.Entry<String, String> each : configs.entrySet()) {
      bytes += ofConfig(resource, each.getKey(), Optional.of(each.getValue()));
    }
    return bytes;
  }

  private static long ofConfig(String resource, String key, Optional<String> value) {
    return value
        .map(text -> ENTRY_BYTES + ofText(resource) + ofText(key) + ofText(text))
        .orElse(0L);
  }

  private static long ofCredential(String user, Optional<ScramCredential> credential) {
    return credential
        .map(c -> 2 * ENTRY_BYTES + ofText(user) + ofText(c.salt() + c.storedKey() + c.serverKey()))
        .orElse(0L);
  }

  private static long ofPrevious(String user, Optional<PreviousPassword> password) {
    return password.stream()
        .flatMap(it -> it.credentials().values().stream())
        .mapToLong(it -> ofCredential(user, Optional.of(it)))
        .sum();
  }

  private static long ofQuota(QuotaEntity entity) {
    return 2 * ENTRY_BYTES
        + entity.parts().stream().mapToLong(part -> ofText(part.name().orElse(""))).sum();
  }
}
