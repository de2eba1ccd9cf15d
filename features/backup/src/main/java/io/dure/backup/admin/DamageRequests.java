package io.dure.backup.admin;

import static io.dure.backup.store.BackupException.permanent;
import static io.dure.backup.store.BackupException.retriable;

import io.dure.backup.host.BackupServices;
import io.dure.base.TopicId;
import io.dure.broker.operation.Permission;
import io.dure.broker.request.Denial;
import io.dure.broker.request.ManualPermission;
import io.dure.metadata.Access;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.TopicImage;
import io.dure.rpc.BackupAdminRequest.AcceptDamage;
import io.dure.rpc.BackupRequest;
import io.dure.runtime.loop.Async;
import io.dure.security.AclOperation;
import java.util.List;
import java.util.Optional;

/**
 * Authorizes the acceptance of damage and passes it to the controller, on the home event loop.
 *
 * <p>Accepting the damage of a tiered topic requires Delete on it. Alter on the cluster would
 * otherwise remove records that the same user may not remove with DeleteRecords.
 */
record DamageRequests(BackupServices services) {
  /** The declaration for the table of operations. */
  static final Permission TO_ACCEPT =
      Permission.ADMINISTRATOR.and(Permission.topic(AclOperation.DELETE).when("if it is tiered"));

  Async<AcceptDamage.Response> accept(AcceptDamage request, Access access) {
    ClusterImage image = services.image();
    // Only a tiered topic can lose records of its own, as it does by DeleteRecords.
    List<ManualPermission> required =
        topicOf(request, image).stream()
            .filter(it ->
                it.isTiered() || !image.backup().remoteOf(request.partition()).spans().isEmpty())
            .map(it -> ManualPermission.onTopic(AclOperation.DELETE, it.name()))
            .toList();
    Optional<Denial> denial = ManualPermission.denial(required, access, image.acls());
    if (denial.isPresent()) {
      throw new DeniedException(denial.get());
    } else if (request.from() < 0 || request.end() <= request.from()) {
      throw permanent("The range of offsets is empty or negative.");
    }
    return services
        .toController(new BackupRequest.Accept(request.partition(), request.from(), request.end()))
        .map(DamageRequests::response);
  }

  private static AcceptDamage.Response response(BackupRequest.Accept.Response outcome) {
    if (outcome.problem().isPresent()) {
      String text = outcome.problem().get();
      throw outcome.isPermanent() ? permanent(text) : retriable(text);
    }
    return new AcceptDamage.Response(outcome.offsets());
  }

  static Optional<String> auditText(
      AcceptDamage request, Optional<AcceptDamage.Response> response, ClusterImage image) {
    String topic =
        topicOf(request, image)
            .map(TopicImage::name)
            .orElse(request.partition().topic().toString());
    return Optional.of(
        "accepted the backup's damage in the offsets %d to %d of partition %d of topic %s%s"
            .formatted(
                request.from(),
                request.end() - 1,
                request.partition().index(),
                topic,
                response.map(it -> ", giving up " + it.offsets() + " of them").orElse("")));
  }

  /** A deleted topic counts, because it can be restored with its tiered records. */
  private static Optional<TopicImage> topicOf(AcceptDamage request, ClusterImage image) {
    TopicId id = request.partition().topic();
    return image.deletedTopic(id).or(() -> image.topic(id));
  }
}
