package io.dure.text;

import java.util.Collection;
import java.util.Comparator;
import java.util.Locale;
import java.util.Optional;

/** Finds the known name that is closest to a mistyped one. */
public final class SimilarName {
  /** One edit is allowed per this many letters, and at least one for any name. */
  private static final int LETTERS_PER_EDIT = 6;

  private record Candidate(String name, int editDistance) {}

  private SimilarName() {}

  /**
   * Returns the known name closest to {@code typed}, or empty if none is close enough. Letters may
   * be missing, added, changed or transposed. Case is ignored, and dots, dashes and underscores are
   * equivalent.
   */
  public static Optional<String> of(String typed, Collection<String> known) {
    String wanted = normalize(typed);
    int allowed = Math.max(1, wanted.length() / LETTERS_PER_EDIT);
    return known.stream()
        .map(name -> new Candidate(name, editDistance(wanted, normalize(name))))
        .filter(candidate -> candidate.editDistance() <= allowed)
        .min(Comparator.comparingInt(Candidate::editDistance).thenComparing(Candidate::name))
        .map(Candidate::name);
  }

  private static String normalize(String name) {
    return name.strip().toLowerCase(Locale.ROOT).replace('_', '.').replace('-', '.');
  }

  /**
   * Returns the optimal string alignment distance (Damerau-Levenshtein with no substring edited
   * twice).
   */
  private static int editDistance(String a, String b) {
    int[][] distance = new int[a.length() + 1][b.length() + 1];
    for (int i = 0; i <= a.length(); i++) {
      for (int j = 0; j <= b.length(); j++) {
        if (i == 0 || j == 0) {
          distance[i][j] = i + j;
          continue;
        }
        int change = a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1;
        int least =
            Math.min(
                Math.min(distance[i - 1][j], distance[i][j - 1]) + 1,
                distance[i - 1][j - 1] + change);
        if (i > 1
            && j > 1
            && a.charAt(i - 1) == b.charAt(j - 2)
            && a.charAt(i - 2) == b.charAt(j - 1)) {
          least = Math.min(least, distance[i - 2][j - 2] + 1);
        }
        distance[i][j] = least;
      }
    }
    return distance[a.length()][b.length()];
  }
}
