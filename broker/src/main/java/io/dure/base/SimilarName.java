package io.dure.base;

import java.util.Collection;
import java.util.Comparator;
import java.util.Locale;
import java.util.Optional;

/** Finds the known name that is closest to a mistyped one. */
public final class SimilarName {
  /** A name may have one typing error for this many letters; a shorter name may have one, too. */
  private static final int LETTERS_PER_SLIP = 6;

  private record Candidate(String name, int slips) {}

  private SimilarName() {}

  /**
   * The known name closest to {@code typed}. Letters may be missing, added, changed or swapped with
   * their neighbour. Case and the choice of dot, dash or underscore do not count. Empty if no name
   * is close enough.
   */
  public static Optional<String> of(String typed, Collection<String> known) {
    String wanted = plain(typed);
    int allowed = Math.max(1, wanted.length() / LETTERS_PER_SLIP);
    return known.stream()
        .map(name -> new Candidate(name, slips(wanted, plain(name))))
        .filter(candidate -> candidate.slips() <= allowed)
        .min(Comparator.comparingInt(Candidate::slips).thenComparing(Candidate::name))
        .map(Candidate::name);
  }

  private static String plain(String name) {
    return name.strip().toLowerCase(Locale.ROOT).replace('_', '.').replace('-', '.');
  }

  /** The optimal string alignment distance (Damerau-Levenshtein without changing a part twice). */
  private static int slips(String a, String b) {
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
