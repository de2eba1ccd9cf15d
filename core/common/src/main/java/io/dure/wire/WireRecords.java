package io.dure.wire;

import io.dure.base.DiskFile;
import io.dure.base.FileSink;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.network.TransferableChannel;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.record.internal.DefaultRecordsSend;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordsSend;
import org.apache.kafka.common.record.internal.TransferableRecords;

/**
 * Accesses the record batches in Kafka's messages as bytes or file regions, so that other packages
 * do not depend on Kafka's record classes.
 */
public final class WireRecords {
  /** Complete batches. */
  public sealed interface Part {
    int sizeBytes();
  }

  public record Region(DiskFile file, long position, int sizeBytes) implements Part {}

  /** Batches on the heap, from index 0 to the limit. */
  public record Copy(ByteBuffer bytes) implements Part {
    @Override
    public int sizeBytes() {
      return bytes.limit();
    }
  }

  private WireRecords() {}

  /**
   * Returns the batches that a producer sent, from position to limit, or empty if the field was
   * null.
   */
  public static Optional<ByteBuffer> of(ProduceRequestData.PartitionProduceData data) {
    return data.records() instanceof MemoryRecords records
        ? Optional.of(records.buffer().duplicate())
        : Optional.empty();
  }

  /** Sets the batches of a produce request. */
  public static void put(ProduceRequestData.PartitionProduceData into, ByteBuffer batches) {
    into.setRecords(MemoryRecords.readableRecords(batches));
  }

  /**
   * Sets a file region as the records of a fetch response. The bytes are sent to the socket without
   * being copied through the heap.
   */
  public static void put(
      FetchResponseData.PartitionData into, DiskFile file, long position, int sizeBytes) {
    into.setRecords(new FileRegion(file, position, sizeBytes));
  }

  /**
   * Sets the records of a fetch response to an empty field, which every client supports, rather
   * than to null.
   */
  public static void putNone(FetchResponseData.PartitionData into) {
    into.setRecords(MemoryRecords.EMPTY);
  }

  /** Sets the records of a share fetch response. Regions are not copied through the heap. */
  public static void put(ShareFetchResponseData.PartitionData into, List<? extends Part> parts) {
    into.setRecords(new Parts(List.copyOf(parts), parts.stream().mapToInt(Part::sizeBytes).sum()));
  }

  /** Returns the size of the copies in a response, which Kafka's classes count as zero-copy. */
  public static long copiedBytes(ApiMessage response) {
    return response instanceof ShareFetchResponseData fetch
        ? fetch.responses().stream()
            .flatMap(topic -> topic.partitions().stream())
            .flatMap(
                it -> it.records() instanceof Parts all ? all.parts().stream() : Stream.empty())
            .mapToLong(part -> part instanceof Copy ? part.sizeBytes() : 0)
            .sum()
        : 0;
  }

  /** Sets the records of a share fetch response, which must not be null, to an empty field. */
  public static void putNone(ShareFetchResponseData.PartitionData into) {
    into.setRecords(MemoryRecords.EMPTY);
  }

  /**
   * Returns the batches in a fetch response, reading them from the file if necessary. For tests and
   * tools.
   */
  public static ByteBuffer bytes(FetchResponseData.PartitionData from) {
    return switch (from.records()) {
      case MemoryRecords records -> records.buffer().duplicate();
      case FileRegion region -> region.bytes();
      case null, default -> ByteBuffer.allocate(0);
    };
  }

  private record FileRegion(DiskFile file, long position, int sizeInBytes)
      implements TransferableRecords {
    @Override
    public RecordsSend<FileRegion> toSend() {
      return new DefaultRecordsSend<>(this);
    }

    @Override
    public int writeTo(TransferableChannel target, int written, int remaining) throws IOException {
      FileSink sink = target instanceof FileSink it ? it : new ChannelSink(target);
      long sent = file.transferTo(position + written, remaining, sink);
      if (sent == 0 && file.size() < position + sizeInBytes) {
        throw new EOFException(
            "%s ends before position %d".formatted(file.name(), position + sizeInBytes));
      }
      return (int) sent;
    }

    private ByteBuffer bytes() {
      ByteBuffer bytes = ByteBuffer.allocate(sizeInBytes);
      file.read(position, bytes);
      return bytes.flip();
    }
  }

  private record Parts(List<Part> parts, int sizeInBytes) implements TransferableRecords {
    @Override
    public RecordsSend<Parts> toSend() {
      return new DefaultRecordsSend<>(this);
    }

    /** Continues after the first {@code written} bytes until the channel accepts no more. */
    @Override
    public int writeTo(TransferableChannel target, int written, int remaining) throws IOException {
      int skip = written;
      int total = 0;
      for (Part part : parts) {
        int wanted = part.sizeBytes() - skip;
        if (wanted > 0) {
          int sent =
              switch (part) {
                case Region(DiskFile file, long position, int sizeBytes) ->
                    new FileRegion(file, position, sizeBytes).writeTo(target, skip, wanted);
                case Copy(ByteBuffer bytes) -> target.write(bytes.slice(skip, wanted));
              };
          total += sent;
          if (sent < wanted) {
            break;
          }
        }
        skip = Math.max(0, -wanted);
      }
      return total;
    }
  }

  /** Adapts a client connection as the target of {@link DiskFile#transferTo}. */
  private record ChannelSink(TransferableChannel channel) implements FileSink {
    @Override
    public long transferFrom(FileChannel source, long position, long count) throws IOException {
      return channel.transferFrom(source, position, count);
    }

    @Override
    public int write(ByteBuffer source) throws IOException {
      return channel.write(source);
    }

    @Override
    public boolean isOpen() {
      return channel.isOpen();
    }

    @Override
    public void close() throws IOException {
      channel.close();
    }
  }
}
