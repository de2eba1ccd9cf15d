package io.dure.console.access;

import io.dure.base.Identity;
import io.dure.base.MemoryUse;
import io.dure.base.NodeId;
import io.dure.console.node.NodeMetrics;
import io.dure.console.node.NodeView;
import io.dure.console.node.UserQuotas;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.TopicImage;
import io.dure.rpc.Denial;
import io.dure.rpc.TypedRequest;
import java.util.List;
import java.util.Optional;

/**
 * The node as a visitor sees it who may not describe every topic: the others are missing in its
 * image. All pages find topics there, so that for them, too, those topics do not exist.
 */
public final class VisibleNode implements NodeView {
  private final NodeView node;
  private final VisitorRights rights;
  private Seen seen = new Seen(ClusterImage.EMPTY, ClusterImage.EMPTY);

  /**
   * @param visible what of {@code whole} the visitor may know
   */
  private record Seen(ClusterImage whole, ClusterImage visible) {}

  public VisibleNode(NodeView node, VisitorRights rights) {
    this.node = node;
    this.rights = rights;
  }

  /** The access lists are in the image, too: the same one shows the same. */
  @Override
  public synchronized ClusterImage image() {
    ClusterImage whole = node.image();
    if (!Identity.same(seen.whole(), whole)) {
      seen = new Seen(whole, whole.showing(topic -> rights.showsTopic(topic.name())));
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
  public List<MemoryUse> memory() {
    return node.memory();
  }

  @Override
  public NodeMetrics reading() {
    return node.reading();
  }

  @Override
  public List<Copy> copies() {
    return node.copies();
  }

  @Override
  public List<Client> clients(String filter, int most) {
    return node.clients(filter, most);
  }

  @Override
  public List<Denial> denials() {
    return node.denials();
  }

  @Override
  public UserQuotas quotas() {
    return node.quotas();
  }

  @Override
  public List<Throttled> throttled() {
    return node.throttled();
  }

  @Override
  public List<String> failures() {
    return node.failures();
  }

  @Override
  public Disk disk() {
    return node.disk();
  }

  @Override
  public <R> Optional<R> request(NodeId other, TypedRequest<R> request) {
    return node.request(other, request);
  }

  @Override
  public Optional<Long> certificateEndsMs() {
    return node.certificateEndsMs();
  }

  @Override
  public long wallMs() {
    return node.wallMs();
  }
}
