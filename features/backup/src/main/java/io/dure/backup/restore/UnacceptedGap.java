package io.dure.backup.restore;

import io.dure.backup.core.GapRules;
import io.dure.backup.store.BackupException;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.backup.RestoreImage;
import io.dure.model.RestoreGap;
import io.dure.text.ProgramName;
import java.util.List;

/** A restore has reached offsets that cannot be read, and that no operator has given up. */
final class UnacceptedGap extends BackupException {
  private static final long serialVersionUID = 1;

  private final transient RestoreGap.Found found;

  UnacceptedGap(RestoreGap.Found found) {
    super(
        Kind.DAMAGE,
        "The restore cannot read %s. %s Put the object back, or continue without these records: %s backup restore --accept-gaps"
            .formatted(found.gap().text(), found.cause(), ProgramName.DURE));
    this.found = found;
  }

  /** Returns the offset after a gap if the running restore may omit it, and fails otherwise. */
  static long pass(RestoreGap.Found found, ClusterImage image) {
    return GapRules.continuation(found.gap(), accepted(image))
        .orElseThrow(() -> new UnacceptedGap(found));
  }

  /** Returns the gaps that the running restore may omit. */
  static List<RestoreGap> accepted(ClusterImage image) {
    return image.backup().runningRestore().map(RestoreImage::gaps).orElse(List.of());
  }

  RestoreGap.Found found() {
    return found;
  }
}
