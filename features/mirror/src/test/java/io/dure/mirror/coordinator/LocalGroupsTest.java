package io.dure.mirror.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.group.GroupCommand;
import io.dure.group.MemberRef;
import io.dure.group.OffsetKey;
import io.dure.group.share.ShareCommand;
import io.dure.metadata.ConfigResource;
import io.dure.metadata.MetadataRecord;
import io.dure.metadata.MirrorChange;
import io.dure.mirror.source.Source;
import io.dure.model.GroupUse;
import io.dure.model.MirrorFinding;
import io.dure.model.MirrorFinding.Code;
import io.dure.model.MirrorPhase;
import io.dure.model.MirrorRecovery;
import io.dure.rpc.MirrorRequest;
import io.dure.security.Acl;
import io.dure.security.AclOperation;
import io.dure.security.PermissionType;
import io.dure.security.ResourcePattern;
import io.dure.security.ResourceType;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/**
 * The source has a group {@code app}, and this cluster uses that ID for its own {@code payroll}.
 */
class LocalGroupsTest {
  private static final String GROUP = "app";
  private static final long ENOUGH_MS = 45_000;
  private static final Acl ALL_GROUPS =
      new Acl(
          ResourcePattern.literal(ResourceType.GROUP, "*"),
          "User:nob",
          "*",
          AclOperation.ALL,
          PermissionType.ALLOW);

  private final MirrorFixture node = new MirrorFixture();
  private final FakeSource source = node.source;

  LocalGroupsTest() {
    node.controller.configure(new MetadataRecord.FeatureLevelSet("share.version", 2));
    node.controller.create("__consumer_offsets", 1, 1);
    node.controller.create("payroll", 1, 1);
    source.create("orders", 10);
    source.acls.add(ALL_GROUPS);
    node.loop.advance(100);
    source.commit(GROUP, "orders", 7);
    setType("consumer");
    source.groupSettings.put(
        GROUP,
        Map.of(
            "consumer.session.timeout.ms", new Source.SettingValue("50000", true),
            "share.ordering", new Source.SettingValue("key", true)));
  }

  private void setType(String type) {
    source.groups.put(GROUP, new Source.Group(GROUP, type, false));
  }

  private void commitHere(String topic, long offset) {
    var key = OffsetKey.of(node.controller.topic(topic), 0);
    node.call(
        new GroupCommand.CommitOffsets(
            GROUP,
            MemberRef.dynamic(""),
            -1,
            -1,
            true,
            List.of(new GroupCommand.OffsetToCommit(key, offset, -1, ""))));
  }

  private <R> void share(ShareCommand<R> command) {
    node.call(new GroupCommand.OfShare<>(command, node.image()));
  }

  private void startQueueHere(String topic) {
    share(
        new ShareCommand.AlterOffsets(GROUP, Map.of(node.controller.partition(topic, 0).id(), 0L)));
  }

  private boolean hasAcl() {
    return node.image().acls().hasAclFor(ResourceType.GROUP, GROUP);
  }

  private Map<String, String> settings() {
    return node.image().configs().of(ConfigResource.group(GROUP));
  }

  private void assertUntouchedAndBlocked(Code code) {
    node.promote();
    node.loop.advance(ENOUGH_MS);
    assertThat(hasAcl()).as("has an ACL").isFalse();
    assertThat(settings()).isEmpty();
    assertThat(node.phase("orders").isSwitching()).isTrue();
    assertThat(node.status().blockerCodes())
        .anyMatch(it -> it.code() == code && it.name().equals(GROUP));
  }

  private void assertAdopted() {
    node.loop.advance(ENOUGH_MS);
    assertThat(hasAcl()).as("has an ACL").isTrue();
    assertThat(settings()).hasSize(1);
    assertThat(node.status().problemCodes()).noneMatch(MirrorFinding::blocking);
  }

  @Test
  void localConsumerGroupIsNotCopiedUntilItIsDeleted() {
    commitHere("payroll", 1);
    assertUntouchedAndBlocked(Code.GROUP_NOT_COPIED);
    assertThat(node.offset(GROUP, "orders")).isEmpty();

    node.call(new GroupCommand.DeleteGroup(GROUP));
    assertAdopted();
    assertThat(node.phase("orders")).isEqualTo(MirrorPhase.PROMOTED);
  }

  @Test
  void localQueueIsNotCopied() {
    setType("share");
    startQueueHere("payroll");
    assertUntouchedAndBlocked(Code.GROUP_NOT_COPIED);
  }

  @Test
  void stateForAnErasedCopyDoesNotMakeAQueueLocal() {
    startQueueHere("orders");
    node.change(
        new MirrorChange.Recover(
            node.mirror().id(),
            List.of(node.controller.topic("orders").id()),
            MirrorRecovery.RECOPY));

    assertThat(node.call(new GroupCommand.DescribeUse(GROUP, true, node.image())).use())
        .isEqualTo(GroupUse.MIRRORED);
  }

  @Test
  void localQueueWithOnlyAMemberIsNotCopied() {
    setType("share");
    share(
        new ShareCommand.Heartbeat(
            GROUP, "m", 0, 1, Optional.empty(), "client", "host", Optional.of(List.of("payroll"))));
    assertUntouchedAndBlocked(Code.GROUP_NOT_COPIED);
  }

  @Test
  void localGroupOfAnotherTypeIsNotCopied() {
    startQueueHere("orders");
    assertUntouchedAndBlocked(Code.GROUP_NOT_COPIED);
  }

  @Test
  void localGroupThatAlsoReadsTheCopyIsNotCopied() {
    commitHere("payroll", 1);
    commitHere("orders", 1);
    assertUntouchedAndBlocked(Code.GROUP_NOT_COPIED);
  }

  @Test
  void groupIsNotCopiedWhileItsCoordinatorIsUnavailable() {
    node.loses = it -> it instanceof MirrorRequest.DescribeGroup;
    assertUntouchedAndBlocked(Code.OFFSETS_PENDING);

    node.loses = _ -> false;
    assertAdopted();
  }

  @Test
  void acceptedLocalGroupRemainsUntouchedAfterThePromotion() {
    commitHere("payroll", 1);
    node.change(
        new MirrorChange.BeginSwitch(
            node.mirror().id(),
            node.mirror().step(),
            false,
            Optional.empty(),
            false,
            List.of("GROUP_NOT_COPIED:app", "ACCESS_DENIED")));
    node.loop.advance(ENOUGH_MS);

    assertThat(node.phase("orders")).isEqualTo(MirrorPhase.PROMOTED);
    assertThat(hasAcl()).isFalse();
    assertThat(node.offset(GROUP, "orders")).isEmpty();
  }

  @Test
  void movedApplicationThatUsesLocalTopicsRemainsAdoptedByANewController() {
    assertAdopted();
    commitHere("orders", 7);
    commitHere("payroll", 1);

    node.isController = false;
    node.loop.advance(ENOUGH_MS);
    assertThat(node.describe()).isEmpty();
    node.isController = true;
    node.setPaused(false);
    source.commit(GROUP, "orders", 9);

    assertAdopted();
    assertThat(node.offset(GROUP, "orders").orElseThrow().offset()).isEqualTo(9);
  }

  /** Release e10bb8d3 copied offsets into any group. */
  @Test
  void groupWithOffsetsThatAnEarlierReleaseCopiedIsAdopted() {
    commitHere("payroll", 1);
    var offsets =
        Map.of(node.controller.partition("orders", 0).id(), new MirrorRequest.CopiedOffset(3, ""));
    node.deliver(new MirrorRequest.CopyOffsets(GROUP, node.mirror().id(), 0, offsets));

    assertAdopted();
  }
}
