package io.dure.mirror.admin;

import io.dure.broker.request.Denial;
import io.dure.metadata.MirrorChange;
import io.dure.metadata.MirrorsImage;
import java.util.List;
import java.util.function.Predicate;

/** The result of resolving an admin request against one metadata image. */
sealed interface ChangePlan {
  /**
   * A change to send to the controller.
   *
   * @param topics the names of the topics that it affects
   * @param isApplied tests whether an image reflects the change
   */
  record Accepted(MirrorChange change, List<String> topics, Predicate<MirrorsImage> isApplied)
      implements ChangePlan {}

  record Rejected(Denial denial) implements ChangePlan {}
}
