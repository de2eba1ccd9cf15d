package io.dure.group.member;

/** The basis of the hashes by which a group detects changes. They are stored. */
public final class Hashes {
  private Hashes() {}

  /**
   * Mixes the bits of a number, so that each bit of the result depends on every bit of the input
   * (splitmix64).
   */
  public static long mixed(long value) {
    long z = value + 0x9e3779b97f4a7c15L;
    z = (z ^ (z >>> 30)) * 0xbf58476d1ce4e5b9L;
    z = (z ^ (z >>> 27)) * 0x94d049bb133111ebL;
    return z ^ (z >>> 31);
  }
}
