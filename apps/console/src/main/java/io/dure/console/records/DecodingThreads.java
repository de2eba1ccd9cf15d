package io.dure.console.records;

import io.dure.console.records.LocalRecordReader.Entry;
import io.dure.memory.MemoryBudget;
import io.dure.rpc.ConsoleRequest.Types;
import io.dure.schema.SchemaDecoder;
import io.dure.schema.SchemaId;
import io.dure.schema.SchemaId.HeaderLookup;
import io.dure.schema.SchemaId.RecordPart;
import io.dure.search.SearchedRecord;
import io.dure.search.SearchedRecord.Decoding;
import io.dure.text.DataType;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decodes records on separate threads, so that a request is answered in time even if the schema
 * registry is slow. A fetch that outlasts its request continues, and the next request finds the
 * schema in the decoder's cache. Thread-safe.
 */
final class DecodingThreads {
  private static final Logger log = LoggerFactory.getLogger(DecodingThreads.class);

  private static final int MAX_THREADS = 2;

  /** A larger key or value might never be decoded within the time limit of a request. */
  static final int MAX_DECODED_BYTES = 2 << 20;

  private final MemorySlots slots;

  // Platform threads, because a busy virtual thread could keep a request from timing out.
  private final Executor threads =
      Executors.newCachedThreadPool(
          Thread.ofPlatform().daemon().name("console-decoder-", 0).factory());

  DecodingThreads(MemoryBudget budget, long totalBytes) {
    this.slots = new MemorySlots(budget, MAX_THREADS, totalBytes);
  }

  /** Returns how a request decodes records. If it {@link #blocks}, use it in {@link #run}. */
  Decoding decoding(SchemaDecoder decoder, Optional<Types> types) {
    return new Decoding(
        decoder.equals(SchemaDecoder.NONE)
            ? decoder
            : (part, data, headers, maxBytes) -> decode(decoder, part, data, headers, maxBytes),
        types.flatMap(Types::key).map(DataType::named),
        types.flatMap(Types::value).map(DataType::named));
  }

  /** Returns whether decoding the record may wait for the schema registry. */
  static boolean blocks(Decoding decoding, Entry entry) {
    if (decoding.decoder().equals(SchemaDecoder.NONE)) {
      return false;
    }
    HeaderLookup headers = SearchedRecord.lookup(DecodedRecord.headers(entry));
    return (decoding.keyType().isEmpty()
            && entry.key().flatMap(key -> SchemaId.of(RecordPart.KEY, key, headers)).isPresent())
        || (decoding.valueType().isEmpty()
            && entry.value().flatMap(it -> SchemaId.of(RecordPart.VALUE, it, headers)).isPresent());
  }

  private SchemaDecoder.Result decode(
      SchemaDecoder decoder,
      RecordPart part,
      byte @Nullable [] bytes,
      HeaderLookup headers,
      long maxHeapBytes) {
    Optional<SchemaId> id = SchemaId.of(part, bytes, headers);
    long maxBytes = Math.min(maxHeapBytes, slots.slotBytes());
    if (bytes == null || id.isEmpty() || bytes.length <= MAX_DECODED_BYTES) {
      return decoder.decode(part, bytes, headers, maxBytes);
    }
    // The start of the data shows whether it has a schema at all.
    return decoder.decode(part, Arrays.copyOf(bytes, 16), headers, maxBytes)
            instanceof SchemaDecoder.Plain plain
        ? plain
        : new SchemaDecoder.Undecodable(
            id.get().number(),
            "the console decodes at most %d MiB".formatted(MAX_DECODED_BYTES >> 20));
  }

  /**
   * Calls {@code step} on a decoding thread until it returns empty or the time limit is reached,
   * and passes each result to {@code results}. No result is passed after this method returns.
   */
  <T> void run(Supplier<Optional<T>> step, Consumer<T> results, long withinMs) {
    long untilNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(withinMs);
    var task = new Task<>(step, results);
    try {
      if (slots.tryAcquire(withinMs)) {
        threads.execute(task);
        var _ = task.done.await(untilNs - System.nanoTime(), TimeUnit.NANOSECONDS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      task.abandon();
    }
  }

  private final class Task<T> implements Runnable {
    private final Supplier<Optional<T>> step;
    private final Consumer<T> results;
    private final CountDownLatch done = new CountDownLatch(1);
    private boolean abandoned;

    Task(Supplier<Optional<T>> step, Consumer<T> results) {
      this.step = step;
      this.results = results;
    }

    @Override
    public void run() {
      try {
        Optional<T> result = step.get();
        while (result.isPresent() && deliver(result.get())) {
          result = step.get();
        }
      } catch (RuntimeException e) {
        log.error("failed to decode a record for the console", e);
      } finally {
        slots.release();
        done.countDown();
      }
    }

    private synchronized boolean deliver(T result) {
      if (!abandoned) {
        results.accept(result);
      }
      return !abandoned;
    }

    synchronized void abandon() {
      abandoned = true;
    }
  }
}
