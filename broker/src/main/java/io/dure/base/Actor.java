package io.dure.base;

/** The user on whose behalf the current thread sends requests, as named in the audit log. */
public final class Actor {
  /** Bound while the console handles a user's request. */
  public static final ScopedValue<String> CURRENT = ScopedValue.newInstance();

  private Actor() {}

  /** Returns the bound user, or the broker itself if none is bound. */
  public static String current() {
    return CURRENT.orElse("the broker");
  }
}
