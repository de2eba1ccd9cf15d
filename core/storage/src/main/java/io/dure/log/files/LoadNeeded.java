package io.dure.log.files;

/**
 * Ends a read that would have to wait for the device. The read is to be repeated after the load.
 */
public final class LoadNeeded extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final transient Load load;

  LoadNeeded(Load load) {
    super("a read needs a load", null, false, false);
    this.load = load;
  }

  public Load load() {
    return load;
  }
}
