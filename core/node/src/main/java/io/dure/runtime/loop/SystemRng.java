package io.dure.runtime.loop;

import io.dure.base.Rng;
import java.security.SecureRandom;

/** Random numbers from the operating system, for IDs that must be unique. */
public final class SystemRng implements Rng {
  private final SecureRandom random = new SecureRandom();

  @Override
  public int below(int bound) {
    return random.nextInt(bound);
  }

  @Override
  public long nextLong() {
    return random.nextLong();
  }
}
