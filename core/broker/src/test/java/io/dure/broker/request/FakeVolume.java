package io.dure.broker.request;

/** A data directory on a file system of 1,000 bytes. */
public record FakeVolume() implements DataVolume {
  @Override
  public String path() {
    return "/data";
  }

  @Override
  public long totalBytes() {
    return 1_000;
  }

  @Override
  public long usableBytes() {
    return 600;
  }
}
