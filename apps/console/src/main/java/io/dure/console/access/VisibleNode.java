package io.dure.console.access;

import io.dure.base.Identity;
import io.dure.base.NodeId;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.TopicImage;
import io.dure.operations.NodeView;
import io.dure.rpc.TeamReport;
import io.dure.rpc.TypedRequest;
import java.security.Security;
import java.util.List;
import java.util.Optional;

/**
 * A view of the broker for a user who may not describe every topic. The other topics are removed
 * from the image. All pages look up topics in the image, so they treat those topics as nonexistent.
 */
public final class VisibleNode implements NodeView {
  private final NodeView node;
  private final UserPermissions permissions;
  private Seen seen = new Seen(ClusterImage.EMPTY, ClusterImage.EMPTY);

  /**
   * @param visible the part of {@code whole} that the user may see
   */
  private record Seen(ClusterImage whole, ClusterImage visible) {}

  public VisibleNode(NodeView node, UserPermissions permissions) {
    this.node = node;
    this.permissions = permissions;
  }

  /**
   * Returns the filtered image. It can be cached per image, because the image also contains the
   * ACLs.
   */
  @Override
  public synchronized ClusterImage image() {
    ClusterImage whole = node.image();
    if (!Identity.same(seen.whole(), whole)) {
      seen = new Seen(whole, whole.filterTopics(topic -> permissions.showsTopic(topic.name())));
    }
    return seen.visible();
  }

  @Override
  public NodeId self() {
    return node.self();
  }

  @Override
  public List<String> waitsFor() {
    return node.waitsFor();
  }

  @Override
  public int unsyncedReplicas() {
    return node.unsyncedReplicas();
  }

  @Override
  public Optional<Quorum> quorum() {
    return node.quorum();
  }

  @Override
  public boolean reachable(NodeId other) {
    return node.reachable(other);
  }

  @Override
  public boolean acknowledgesUnflushed(TopicImage topic) {
    return node.acknowledgesUnflushed(topic);
  }

  @Override
  public boolean isCompacted(TopicImage topic) {
    return node.isCompacted(topic);
  }

  @Override
  public long countConsumed(String principal, long bytes) {
    return node.countConsumed(principal, bytes);
  }

  @Override
  public List<TeamReport> teams() {
    return permissions.showsCluster() ? node.teams() : List.of();
  }

  @Override
  public Security security() {
    return node.security();
  }

  @Override
  public <R> Optional<R> request(NodeId other, TypedRequest<R> request) {
    return node.request(other, request);
  }

  @Override
  public long wallMs() {
    return node.wallMs();
  }
}
