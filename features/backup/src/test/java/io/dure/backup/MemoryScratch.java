package io.dure.backup;

import io.dure.backup.read.ScratchFiles;
import io.dure.base.DiskException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Function;

/** Scratch files on the heap, which fail like real ones after they are closed. */
public final class MemoryScratch implements ScratchFiles {
  private final long limitBytes;
  private final Set<MemoryFile> open = new HashSet<>();

  public MemoryScratch(long limitBytes) {
    this.limitBytes = limitBytes;
  }

  public MemoryScratch() {
    this(64 << 20);
  }

  public int openFiles() {
    return open.size();
  }

  public long usedBytes() {
    return open.stream().mapToLong(it -> it.bytes.length).sum();
  }

  @Override
  public long limitBytes() {
    return limitBytes;
  }

  @Override
  public File create() {
    var file = new MemoryFile();
    open.add(file);
    return file;
  }

  private final class MemoryFile implements File {
    private byte[] bytes = new byte[0];

    private ByteBuffer part(long position, long count) {
      if (!open.contains(this)) {
        throw new DiskException("the scratch file is closed");
      }
      int from = (int) Math.min(position, bytes.length);
      return ByteBuffer.wrap(bytes).slice(from, (int) Math.min(count, bytes.length - from));
    }

    @Override
    public <T> T view(Function<ByteBuffer, T> function) {
      return function.apply(part(0, bytes.length));
    }

    @Override
    public String name() {
      return "a scratch file";
    }

    @Override
    public long size() {
      return bytes.length;
    }

    @Override
    public void write(long position, ByteBuffer source) {
      resize(Math.max(bytes.length, position + source.remaining()));
      part(position, source.remaining()).put(source);
    }

    @Override
    public int read(long position, ByteBuffer target) {
      ByteBuffer part = part(position, target.remaining());
      target.put(part);
      return part.limit();
    }

    @Override
    public long transferTo(long position, long count, WritableByteChannel target) {
      try {
        return target.write(part(position, count));
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    @Override
    public void resize(long size) {
      bytes = Arrays.copyOf(bytes, (int) size);
    }

    @Override
    public void flush() {}

    @Override
    public void close() {
      open.remove(this);
    }
  }
}
