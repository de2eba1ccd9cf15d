package io.dure.mirror.coordinator;

import io.dure.metadata.MirrorImage;
import io.dure.model.MirrorFinding;
import io.dure.text.PrintableText;
import io.dure.text.ProgramName;
import java.util.List;

/** The wording that the problems and blockers of a mirror share. */
final class Messages {
  private static final int MAX_NAME_CHARS = 250;
  private static final int MAX_MESSAGE_CHARS = 1_500;

  private Messages() {}

  /** Returns a name from the source in quotes, shortened if necessary. */
  static String quoted(String name) {
    return "'" + shortened(name, MAX_NAME_CHARS) + "'";
  }

  /** Returns the statement, followed by the reason, as complete sentences. */
  static String because(String statement, String reason) {
    return statement + ": " + reason + (reason.endsWith(".") ? "" : ".");
  }

  /** Returns the command line for an action on a mirror. */
  static String command(String action, MirrorImage mirror) {
    return "%s mirror %s %s".formatted(ProgramName.DURE, action, mirror.name());
  }

  /** Returns a limited number of findings that are safe to print, to send and to store. */
  static List<MirrorFinding> limited(List<MirrorFinding> findings) {
    return MirrorFinding.limited(
        findings.stream()
            .map(it ->
                new MirrorFinding(
                    it.code(),
                    PrintableText.escape(shortened(it.name(), MAX_MESSAGE_CHARS)),
                    it.amount(),
                    List.of(),
                    printable(it.message()),
                    it.isAdvisory()))
            .toList());
  }

  static String printable(String message) {
    return PrintableText.escape(shortened(message, MAX_MESSAGE_CHARS));
  }

  private static String shortened(String text, int maxChars) {
    return text.length() <= maxChars ? text : text.substring(0, maxChars) + "...";
  }
}
