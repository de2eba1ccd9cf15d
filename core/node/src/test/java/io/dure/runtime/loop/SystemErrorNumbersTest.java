package io.dure.runtime.loop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests that system errors are recognized in any locale. */
class SystemErrorNumbersTest {
  private static final String NO_SPACE = "장치에 남은 공간이 없음";
  private static final String OVER_QUOTA = "디스크 할당량이 초과됨";

  private final SystemErrorNumbers korean =
      new SystemErrorNumbers(
          number -> Optional.ofNullable(Map.of(28, NO_SPACE, 122, OVER_QUOTA).get(number)));

  @Test
  void fullDiskIsRecognizedInSystemLocale() {
    assertThat(korean.isNoSpace(new IOException(NO_SPACE))).isTrue();
    assertThat(korean.isNoSpace(new FileSystemException("a", null, NO_SPACE))).isTrue();
    assertThat(korean.isNoSpace(new IOException("No space left on device"))).isTrue();
    assertThat(korean.isNoSpace(new IOException(OVER_QUOTA))).isFalse();
    assertThat(korean.isNoSpace(new IOException("입력/출력 오류"))).isFalse();
  }

  @Test
  void fileNameIsNotMistakenForErrorMessage() {
    assertThat(korean.isNoSpace(new FileSystemException("No space left", null, "입력/출력 오류")))
        .isFalse();
    assertThat(korean.isNoSpace(new FileSystemException("No space left"))).isFalse();
  }

  @Test
  void exceededQuotaIsRecognized() {
    assertThat(korean.isOverQuota(new IOException("Disk quota exceeded"))).isTrue();
    assertThat(
            new SystemErrorNumbers(_ -> Optional.of(OVER_QUOTA))
                .isOverQuota(new IOException(OVER_QUOTA)))
        .isTrue();
  }

  @Test
  void strerrorMatchesJavaExceptionMessage() throws IOException {
    Path full = Path.of("/dev/full");
    assumeTrue(Files.exists(full), "skipped: this system has no /dev/full");
    try (var channel = FileChannel.open(full, StandardOpenOption.WRITE)) {
      IOException error =
          catchThrowableOfType(IOException.class, () -> channel.write(ByteBuffer.allocate(1)));

      assertThat(SystemErrorNumbers.strerror(28)).contains(String.valueOf(error.getMessage()));
    }
  }

  @Test
  void tooManyOpenFilesIsRecognized() {
    assertThat(korean.isOutOfFiles(new FileSystemException("a", null, "Too many open files")))
        .isTrue();
    assertThat(korean.isOutOfFiles(new FileSystemException("a", null, NO_SPACE))).isFalse();
    assertThat(korean.isOutOfFiles(new FileSystemException("Too many open files"))).isFalse();
  }
}
