package io.dure.backup.store;

import io.dure.backup.store.S3Call.Operation;
import io.dure.base.DiskFile;
import java.nio.ByteBuffer;
import java.util.List;
import software.amazon.awssdk.services.s3.model.GetObjectRequest;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Request;

/** The objects of an S3 bucket below {@code root}, which is empty or ends with a slash. */
record S3Bucket(Stores stores, String name, String root) implements Bucket {
  @Override
  public String urlOf(String key) {
    return "s3://" + name + "/" + root + key;
  }

  @Override
  public void put(String key, Content content) {
    new S3Upload(stores.s3(), begin(Operation.WRITE, key), name, root + key, content)
        .run(stores.settings());
  }

  @Override
  public ByteBuffer get(String key, long position, int length) {
    try (S3Download range = open(key, position, length)) {
      byte[] bytes = new byte[length];
      range.read(bytes, length);
      return ByteBuffer.wrap(bytes);
    }
  }

  @Override
  public void download(String key, long position, int length, DiskFile target) {
    try (S3Download range = open(key, position, length)) {
      byte[] buffer = new byte[Math.min(length, DOWNLOAD_STEP_BYTES)];
      for (int done = 0; done < length; ) {
        int count = Math.min(buffer.length, length - done);
        range.read(buffer, count);
        target.write(done, ByteBuffer.wrap(buffer, 0, count));
        done += count;
      }
    }
  }

  private S3Download open(String key, long position, int length) {
    var object = GetObjectRequest.builder().bucket(name).key(root + key);
    try {
      return new S3Download(stores.s3(), begin(Operation.READ, key), object, position, length);
    } catch (BackupException e) {
      throw e.isPermanent() && !e.isDamage() && isUnlisted(key)
          ? BackupException.missing(urlOf(key))
          : e;
    }
  }

  /** A store may deny the read of a missing key if the broker may list only a prefix. */
  private boolean isUnlisted(String key) {
    String directory = key.substring(0, key.lastIndexOf('/') + 1);
    try {
      return list(directory, key.substring(0, key.length() - 1), PAGE).stream()
          .noneMatch(it -> it.key().equals(key));
    } catch (BackupException _) {
      return false;
    }
  }

  /** Skips folders, and the keys beyond the prefix that SeaweedFS can return. */
  @Override
  public List<Entry> list(String prefix, String after, int limit) {
    var request = ListObjectsV2Request.builder().bucket(name).prefix(root + prefix).maxKeys(limit);
    request.startAfter(after.compareTo(prefix) > 0 ? root + after : null);
    S3Call call = begin(Operation.LIST, prefix);
    return stores
        .s3()
        .send(
            call,
            s3 ->
                s3.listObjectsV2Paginator(request.build()).stream()
                    .flatMap(page -> {
                      call.onProgress();
                      return page.contents().stream();
                    })
                    .filter(it -> it.key().startsWith(root + prefix) && !it.key().endsWith("/"))
                    .limit(limit)
                    .map(it -> new Entry(it.key().substring(root.length()), it.size()))
                    .toList());
  }

  @Override
  public void delete(String key) {
    try {
      stores
          .s3()
          .send(
              begin(Operation.DELETE, key),
              s3 -> s3.deleteObject(it -> it.bucket(name).key(root + key)));
    } catch (BackupException e) {
      if (!e.isDamage()) { // some stores report that the object is missing
        throw e;
      }
    }
  }

  private S3Call begin(Operation operation, String key) {
    return stores.s3().begin(operation, urlOf(key));
  }
}
