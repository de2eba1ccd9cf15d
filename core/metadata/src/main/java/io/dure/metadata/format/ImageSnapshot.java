package io.dure.metadata.format;

import io.dure.codec.FieldReader;
import io.dure.codec.FieldWriter;
import io.dure.codec.MalformedData;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.MetadataRecord;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * Encodes a whole image, with a checksum: {@code "DURE"}, a version byte, the length of the body,
 * the body, and the CRC-32C of all preceding bytes. The body is the end offset, the number of
 * records, and the records of {@link ClusterImage#toRecords}.
 */
public final class ImageSnapshot {
  private static final int MAGIC = 0x44555245;
  private static final byte VERSION = 0;
  private static final int HEAD_BYTES = 4 + 1 + 4;
  private static final int CRC_BYTES = 4;

  private ImageSnapshot() {}

  public static byte[] write(ClusterImage image) {
    List<MetadataRecord> records = image.toRecords();
    FieldWriter body = new FieldWriter().varlong(image.endOffset()).varlong(records.size());
    for (MetadataRecord record : records) {
      byte[] encoded = MetadataCodec.encode(record);
      body.varint(encoded.length).raw(encoded);
    }
    byte[] bodyBytes = body.toArray();
    ByteBuffer all = ByteBuffer.allocate(HEAD_BYTES + bodyBytes.length + CRC_BYTES);
    all.putInt(MAGIC).put(VERSION).putInt(bodyBytes.length).put(bodyBytes);
    return all.putInt(crc(all.array(), all.position())).array();
  }

  /**
   * Decodes an image.
   *
   * @throws MetadataFormatException if the bytes were not written by {@link #write} in this format
   *     version
   */
  public static ClusterImage read(byte[] snapshot) {
    ByteBuffer all = ByteBuffer.wrap(snapshot);
    if (snapshot.length < HEAD_BYTES + CRC_BYTES || all.getInt() != MAGIC) {
      throw new MetadataFormatException("not a metadata snapshot");
    }
    byte version = all.get();
    int length = all.getInt();
    int crcAt = snapshot.length - CRC_BYTES;
    // Checked for every version, because a single flipped bit could make the version appear to be a
    // later one.
    if (length != crcAt - HEAD_BYTES || all.getInt(crcAt) != crc(snapshot, crcAt)) {
      throw new MetadataFormatException("the metadata snapshot is corrupt: checksum mismatch");
    }
    if (version != VERSION) {
      throw MetadataFormatException.ofLaterRelease(
          "unknown metadata snapshot version "
              + version
              + "; the snapshot was written by a newer release than this broker runs");
    }
    try {
      return readBody(new FieldReader(all.slice(HEAD_BYTES, length)));
    } catch (MalformedData e) {
      throw new MetadataFormatException(String.valueOf(e.getMessage()));
    }
  }

  private static ClusterImage readBody(FieldReader in) {
    long endOffset = in.varlong();
    int count = in.count();
    List<MetadataRecord> records = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      records.add(MetadataCodec.decode(in.slice(in.count())));
    }
    in.requireEnd();
    return ClusterImage.EMPTY.apply(records, endOffset);
  }

  private static int crc(byte[] bytes, int length) {
    CRC32C crc = new CRC32C();
    crc.update(bytes, 0, length);
    return (int) crc.getValue();
  }
}
