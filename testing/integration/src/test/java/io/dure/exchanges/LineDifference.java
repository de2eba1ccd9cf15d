package io.dure.exchanges;

import java.util.ArrayList;
import java.util.List;

/** Merges two texts line by line, by their longest common subsequence. Stateless. */
final class LineDifference {
  enum Side {
    BOTH,
    FIRST,
    SECOND
  }

  record Line(Side side, String text) {}

  private LineDifference() {}

  static List<Line> of(List<String> first, List<String> second) {
    // common[i][j]: length of the longest common subsequence of the lines from i in the first text
    // and from j in the second.
    int[][] common = new int[first.size() + 1][second.size() + 1];
    for (int i = first.size() - 1; i >= 0; i--) {
      for (int j = second.size() - 1; j >= 0; j--) {
        common[i][j] =
            first.get(i).equals(second.get(j))
                ? common[i + 1][j + 1] + 1
                : Math.max(common[i + 1][j], common[i][j + 1]);
      }
    }
    var lines = new ArrayList<Line>();
    int i = 0;
    int j = 0;
    while (i < first.size() || j < second.size()) {
      if (i < first.size() && j < second.size() && first.get(i).equals(second.get(j))) {
        lines.add(new Line(Side.BOTH, first.get(i++)));
        j++;
      } else if (j == second.size() || (i < first.size() && common[i + 1][j] >= common[i][j + 1])) {
        lines.add(new Line(Side.FIRST, first.get(i++)));
      } else {
        lines.add(new Line(Side.SECOND, second.get(j++)));
      }
    }
    return lines;
  }
}
