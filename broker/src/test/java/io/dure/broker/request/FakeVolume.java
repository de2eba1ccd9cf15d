package io.dure.broker.request;

/** A data folder on a file system of a thousand bytes. */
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
