package io.dure.bench;

import io.dure.s3.S3Server;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.regex.Pattern;

/** Reads the objects of an S3 server's bucket with plain HTTP requests. Thread-safe. */
record StoredObjects(S3Server server) {
  private static final Pattern ENTRY = Pattern.compile("<Key>([^<]*)</Key>.*?<Size>(\\d+)</Size>");

  record Entry(String key, long sizeBytes) {}

  /** Lists the first 1,000 objects. */
  List<Entry> list() throws IOException {
    try (InputStream body = open("?list-type=2").getInputStream()) {
      return ENTRY
          .matcher(new String(body.readAllBytes(), StandardCharsets.UTF_8))
          .results()
          .map(it -> new Entry(it.group(1), Long.parseLong(it.group(2))))
          .toList();
    }
  }

  /** Downloads an object in ranges of the buffer's size, one after the other. */
  void download(Entry object, byte[] buffer) throws IOException {
    for (long at = 0; at < object.sizeBytes(); at += buffer.length) {
      int length = (int) Math.min(buffer.length, object.sizeBytes() - at);
      var request = open("/" + object.key());
      request.setRequestProperty("Range", "bytes=" + at + "-" + (at + length - 1));
      try (InputStream body = request.getInputStream()) {
        if (body.readNBytes(buffer, 0, length) != length || body.read() != -1) {
          throw new IOException("wrong length of the range at " + at + " of " + object.key());
        }
      }
    }
  }

  private HttpURLConnection open(String suffix) throws IOException {
    URI url = URI.create(server.endpoint() + "/" + S3Server.BUCKET + suffix);
    return (HttpURLConnection) url.toURL().openConnection();
  }
}
