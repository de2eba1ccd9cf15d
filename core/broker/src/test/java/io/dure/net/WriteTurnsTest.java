package io.dure.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.broker.FakeLoop;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class WriteTurnsTest {
  private static final int LARGE = 1_000_000;

  private final FakeLoop loop = new FakeLoop();
  private final WriteTurns turns = new WriteTurns(loop);
  private long roomBytes;

  /** A connection that always has a further request. */
  private final class Sender {
    private final int requestBytes;
    private final WriteTurns.Client client = turns.newClient(this::send);
    private long sentBytes;

    Sender(int requestBytes) {
      this.requestBytes = requestBytes;
      send();
    }

    private void send() {
      while (client.tryStart(requestBytes, sentBytes, WriteTurnsTest.this::admit)) {
        sentBytes += requestBytes;
      }
    }
  }

  private boolean admit(int bytes) {
    boolean hasRoom = roomBytes > 0;
    roomBytes -= hasRoom ? bytes : 0;
    return hasRoom;
  }

  private void makeRoom(long bytes) {
    roomBytes += bytes;
    loop.advance(2 * WriteTurns.POLL_MS);
  }

  @Test
  void smallRequestsStartAlthoughOthersWait() {
    var large = new Sender(LARGE);
    var small = new Sender(1_024);
    assertThat(large.sentBytes).isZero();
    assertThat(small.sentBytes).isEqualTo(WriteTurns.FREE_BYTES);
  }

  @Test
  void manyConnectionsWithOneSmallRequestEachCannotFloodTheDisk() {
    int bytes = 16 << 10;
    List<WriteTurns.Client> clients =
        Stream.generate(() -> turns.newClient(() -> {})).limit(1_500).toList();

    assertThat(clients.stream().filter(it -> it.tryStart(bytes, 0, this::admit)).count())
        .isEqualTo(WriteTurns.ALL_FREE_BYTES / bytes);

    clients.get(0).onCompleted(0);
    clients.get(1).close();
    assertThat(new Sender(bytes).sentBytes).isEqualTo(2L * bytes);
  }

  @Test
  void connectionsGetEqualBytesWhateverTheSizeOfTheirRequests() {
    List<Sender> senders = Stream.of(LARGE, LARGE, 50_000).map(Sender::new).toList();
    makeRoom(30L * LARGE);
    assertThat(senders)
        .allSatisfy(it -> assertThat(it.sentBytes).isBetween(9L * LARGE, 11L * LARGE));
  }

  @Test
  void smallerRequestDoesNotWaitForARoundOfLargeOnes() {
    List<Sender> flood = Stream.generate(() -> new Sender(LARGE)).limit(30).toList();
    makeRoom(5L * LARGE);
    var modest = new Sender(50_000);
    makeRoom(1);
    assertThat(modest.sentBytes).isEqualTo(50_000);
    assertThat(flood).filteredOn(it -> it.sentBytes > 0).hasSize(5);
  }

  @Test
  void closedConnectionTakesNoRoom() {
    var closed = new Sender(LARGE);
    closed.client.close();
    makeRoom(LARGE);
    assertThat(roomBytes).isEqualTo(LARGE);
  }
}
