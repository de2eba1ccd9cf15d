package io.dure.broker.produce;

import static io.dure.log.format.RawBatches.GZIP;
import static io.dure.log.format.RawBatches.LZ4;
import static io.dure.log.format.RawBatches.SNAPPY;
import static io.dure.log.format.RawBatches.ZSTD;
import static io.dure.log.format.RawBatches.batch;
import static io.dure.log.format.RawBatches.compress;
import static io.dure.log.format.RawBatches.compressed;
import static io.dure.log.format.RawBatches.join;
import static io.dure.log.format.RawBatches.record;
import static io.dure.log.format.RawBatches.records;
import static org.assertj.core.api.Assertions.assertThat;

import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdException;
import io.dure.log.compression.Decompressor;
import io.dure.log.format.BatchFormat;
import io.dure.log.format.BatchRecords;
import io.dure.log.format.RawBatches;
import io.dure.metadata.TopicSettings;
import io.dure.wire.WireError;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.zip.CRC32;
import net.jpountz.lz4.LZ4FrameOutputStream;
import net.jpountz.lz4.LZ4FrameOutputStream.BLOCKSIZE;
import net.jpountz.lz4.LZ4FrameOutputStream.FLG.Bits;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.xerial.snappy.Snappy;

/**
 * Compares the validation of batches with Kafka's own decoder. One decompressor serves all batches
 * of a test, so a malformed batch must leave nothing behind.
 */
@SuppressWarnings("ByteBufferBackingArray") // a raw batch spans its entire backing array
class KafkaValidationTest {
  private static final ProduceSettings RULES =
      ProduceSettings.of(
          TopicSettings.of(Map.of("message.timestamp.after.max.ms", "" + Long.MAX_VALUE)));
  private static final byte[] FIVE = records(0, 1, 2, 3, 4);

  private final Decompressor decompressor = new Decompressor();

  private record Result(WireError error, long newestMs) {}

  @AfterEach
  void close() {
    decompressor.close();
  }

  private Result dure(ByteBuffer batch) {
    // As in a request, the batch starts neither at the buffer's nor at the array's first byte.
    ByteBuffer frame = ByteBuffer.allocate(batch.limit() + 20).slice(7, batch.limit() + 5);
    frame.put(5, batch, 0, batch.limit()).position(5);
    return switch (new RecordValidator(frame, RULES, 0, "t", 0).validate(decompressor)) {
      case RecordValidator.Parked _ -> throw new AssertionError("the topic has no policy");
      case RecordValidator.Accepted(ByteBuffer stored, _) ->
          new Result(WireError.NONE, BatchFormat.maxTimestamp(stored, stored.position()));
      case RecordValidator.Rejection rejection -> new Result(rejection.error(), -1);
    };
  }

  /** Reads the batch as a Java consumer does, and maps exceptions as a Kafka broker does. */
  private static Result kafka(ByteBuffer bytes) {
    if (BatchRecords.flaw(bytes, 0).isPresent()) {
      return new Result(WireError.UNKNOWN_SERVER_ERROR, -1); // Kafka would allocate gigabytes
    }
    if (BatchFormat.codec(bytes, 0) == ZSTD && !areWholeZstdFrames(bytes)) {
      return new Result(WireError.UNKNOWN_SERVER_ERROR, -1);
    }
    RecordBatch batch =
        MemoryRecords.readableRecords(bytes.duplicate()).batches().iterator().next();
    long newestMs = -1;
    boolean isMisplaced = false;
    try (var records = batch.streamingIterator(BufferSupplier.NO_CACHING, 1 << 20)) {
      for (long offset = 0; records.hasNext(); offset++) {
        Record record = records.next();
        newestMs = Math.max(newestMs, record.timestamp());
        isMisplaced |= record.offset() != offset;
      }
    } catch (InvalidRecordException e) {
      return new Result(WireError.INVALID_RECORD, -1);
    } catch (RuntimeException | StackOverflowError e) {
      return new Result(WireError.UNKNOWN_SERVER_ERROR, -1);
    }
    if (isMisplaced) {
      return new Result(
          batch.isCompressed() ? WireError.UNKNOWN_SERVER_ERROR : WireError.INVALID_RECORD, -1);
    }
    return new Result(WireError.NONE, newestMs);
  }

  /** Java's stream can overlook an incomplete last frame, which the library otherwise rejects. */
  private static boolean areWholeZstdFrames(ByteBuffer batch) {
    byte[] data = Arrays.copyOfRange(batch.array(), BatchFormat.HEADER_BYTES, batch.limit());
    try {
      return !Zstd.isError(Zstd.decompress(new byte[256 << 10], data));
    } catch (ZstdException e) {
      return false;
    }
  }

  private void assertAccepted(ByteBuffer batch) {
    assertThat(dure(batch)).isEqualTo(kafka(batch)).returns(WireError.NONE, Result::error);
  }

  private void assertRejected(ByteBuffer batch) {
    assertThat(dure(batch)).isEqualTo(kafka(batch)).doesNotReturn(WireError.NONE, Result::error);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, GZIP, SNAPPY, LZ4, ZSTD})
  void maxTimestampIsThatOfTheNewestRecord(int codec) {
    byte[] value = {1};
    ByteBuffer batch =
        compressed(
            codec, 3, join(record(0, 0, value), record(1, 5_000, value), record(2, 1_000, value)));

    assertAccepted(batch);
    assertThat(dure(batch).newestMs()).isEqualTo(RawBatches.BASE_MS + 5_000);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, GZIP, SNAPPY, LZ4, ZSTD})
  void recordsMustMatchTheHeader(int codec) {
    assertRejected(compressed(codec, 5, records(0, 1, 2, 3, 9)));
    assertRejected(compressed(codec, 3, records(0, 0, 0)));
    assertRejected(compressed(codec, 4, FIVE));
    assertRejected(compressed(codec, 6, FIVE));
    assertRejected(compressed(codec, 5, join(FIVE, new byte[1])));
    assertRejected(compressed(codec, 5, Arrays.copyOf(FIVE, FIVE.length - 1)));
    assertRejected(compressed(codec, 5, compress(GZIP, FIVE)));
    assertAccepted(compressed(codec, 5, FIVE));
  }

  @ParameterizedTest
  @ValueSource(ints = {0, GZIP, SNAPPY, LZ4, ZSTD})
  void fieldsMustFillTheirRecord(int codec) {
    for (String record :
        List.of(
            "0c 00 00 00 01 01 01", // a negative number of headers
            "0c 00 00 00 01 01 02", // a missing header
            "10 00 00 00 01 01 02 01 01", // a header without a key
            "10 00 00 00 01 01 02 00 7e", // a header value beyond the record
            "0c 00 00 00 7e 01 00", // a key beyond the record
            "0e 00 00 00 01 01 00 00", // a byte after the headers
            "0a 00 00 00 01 01 00")) { // a size that is too small
      assertRejected(compressed(codec, 1, HexFormat.ofDelimiter(" ").parseHex(record)));
    }
    assertAccepted(compressed(codec, 1, HexFormat.of().parseHex("0c000000010100")));
  }

  @ParameterizedTest
  @ValueSource(ints = {GZIP, SNAPPY, LZ4, ZSTD})
  void streamThatIsCutAnywhereIsRejected(int codec) {
    byte[] whole = compress(codec, FIVE);
    for (int size = 0; size < whole.length; size++) {
      assertRejected(batch(codec, 5, Arrays.copyOf(whole, size)));
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {GZIP, SNAPPY, LZ4, ZSTD})
  void bytesAfterTheStreamAreTreatedAsInKafka(int codec) {
    for (int size = 1; size < 30; size++) {
      ByteBuffer batch = batch(codec, 5, join(compress(codec, FIVE), new byte[size]));
      assertThat(dure(batch)).as("%d bytes", size).isEqualTo(kafka(batch));
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {GZIP, SNAPPY, LZ4, ZSTD})
  void framingsOfOtherClientsAreAccepted(int codec) throws IOException {
    var value = new byte[150_000];
    new Random(1).nextBytes(value);
    for (byte[] data : framings(codec, join(record(0, 0, value), record(1, 9, new byte[90_000])))) {
      assertAccepted(batch(codec, 2, data));
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {-1, 0, 2, 1 << 24})
  void snappyStreamMayHaveAnyVersion(int version) {
    byte[] data = compress(SNAPPY, FIVE);
    ByteBuffer.wrap(data).putInt(8, version).putInt(12, version);

    assertAccepted(batch(SNAPPY, 5, data));
  }

  @Test
  void secondLz4FrameIsNotRead() {
    assertRejected(batch(LZ4, 2, join(compress(LZ4, records(0)), compress(LZ4, records(1)))));
  }

  @ParameterizedTest
  @ValueSource(ints = {GZIP, SNAPPY})
  void emptyPartsThatOverflowAConsumersStackAreRejected(int codec) {
    byte[] empty =
        join(Collections.nCopies(50_000, compress(codec, new byte[0])).toArray(byte[][]::new));
    ByteBuffer batch = batch(codec, 5, join(empty, compress(codec, FIVE)));

    assertThat(dure(batch).error()).isEqualTo(WireError.UNKNOWN_SERVER_ERROR);
  }

  /** A batch with several flaws may get the error code of either. */
  @ParameterizedTest
  @ValueSource(ints = {0, GZIP, SNAPPY, LZ4, ZSTD})
  @Tag("slow")
  void mutatedBatchIsAcceptedExactlyIfKafkaCanReadIt(int codec) throws IOException {
    var random = new Random(codec);
    int accepted = 0;
    int rounds = 1_000;
    for (int round = 0; round < rounds; round++) {
      int count = 1 + random.nextInt(4);
      byte[] plain = randomRecords(count, random);
      boolean mutatesRecords = random.nextBoolean();
      List<byte[]> framings = framings(codec, mutatesRecords ? mutate(plain, random) : plain);
      byte[] data = framings.get(random.nextInt(framings.size()));
      ByteBuffer batch = batch(codec, count, mutatesRecords ? data : mutate(data, random));

      Result expected = kafka(batch);
      Result actual = dure(batch);

      assertThat(List.of(actual.error() == WireError.NONE, actual.newestMs()))
          .as(
              "%d records in %s",
              count,
              HexFormat.of().formatHex(batch.array(), BatchFormat.HEADER_BYTES, batch.limit()))
          .isEqualTo(List.of(expected.error() == WireError.NONE, expected.newestMs()));
      accepted += actual.error() == WireError.NONE ? 1 : 0;
    }
    assertThat(accepted).isBetween(rounds / 10, rounds * 9 / 10);
  }

  private static byte[] randomRecords(int count, Random random) {
    var records = new byte[count][];
    for (int i = 0; i < count; i++) {
      var headers = new Header[random.nextInt(3)];
      Arrays.setAll(headers, _ -> new RecordHeader("h", random.nextBoolean() ? null : new byte[2]));
      records[i] = record(i, random.nextInt(-500, 500), new byte[random.nextInt(12)], headers);
    }
    return join(records);
  }

  private static byte[] mutate(byte[] bytes, Random random) {
    int at = random.nextInt(bytes.length);
    byte[] copy = bytes.clone();
    copy[at] ^= (byte) (1 << random.nextInt(8));
    return switch (random.nextInt(8)) {
      case 0 -> Arrays.copyOf(bytes, at + 1);
      case 1 -> join(bytes, Arrays.copyOf(copy, at));
      case 2 -> join(Arrays.copyOf(copy, at + 1), Arrays.copyOfRange(bytes, at, bytes.length));
      default -> copy;
    };
  }

  /** Returns the valid ways to compress the records. */
  private static List<byte[]> framings(int codec, byte[] plain) throws IOException {
    byte[] usual = compress(codec, plain);
    List<byte[]> all = new ArrayList<>(List.of(usual));
    if (codec != LZ4) {
      int half = plain.length / 2;
      all.add(
          join(
              compress(codec, Arrays.copyOf(plain, half)),
              compress(codec, new byte[0]),
              compress(codec, Arrays.copyOfRange(plain, half, plain.length))));
    }
    switch (codec) {
      case GZIP -> {
        // An extra field, a name, a comment and a header checksum.
        byte[] header =
            HexFormat.of().parseHex("1f8b081e000000000003" + "02000102" + "6100" + "6200");
        var crc = new CRC32();
        crc.update(header);
        byte[] checksum = {(byte) crc.getValue(), (byte) (crc.getValue() >> 8)};
        all.add(join(header, checksum, Arrays.copyOfRange(usual, 10, usual.length)));
      }
      case SNAPPY -> all.add(Snappy.compress(plain));
      case LZ4 -> {
        all.add(lz4(plain, BLOCKSIZE.SIZE_64KB, Bits.CONTENT_SIZE, Bits.BLOCK_CHECKSUM));
        all.add(lz4(plain, BLOCKSIZE.SIZE_256KB, Bits.CONTENT_CHECKSUM, Bits.BLOCK_INDEPENDENCE));
      }
      case ZSTD -> {
        byte[] skippableFrame = HexFormat.of().parseHex("502a4d18" + "02000000" + "0000");
        all.add(join(skippableFrame, Zstd.compress(plain), skippableFrame));
      }
      default -> {}
    }
    return all;
  }

  private static byte[] lz4(byte[] plain, BLOCKSIZE blocks, Bits first, Bits second)
      throws IOException {
    var bytes = new ByteArrayOutputStream();
    try (var out =
        new LZ4FrameOutputStream(
            bytes, blocks, plain.length, Bits.BLOCK_INDEPENDENCE, first, second)) {
      out.write(plain);
    }
    return bytes.toByteArray();
  }
}
