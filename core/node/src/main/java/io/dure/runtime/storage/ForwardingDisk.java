package io.dure.runtime.storage;

import io.dure.base.Disk;
import io.dure.base.DiskFile;
import io.dure.base.StoredFile;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/** A disk that passes every call to another one. Subclasses override the calls that they change. */
abstract class ForwardingDisk implements Disk {
  final Disk disk;

  ForwardingDisk(Disk disk) {
    this.disk = disk;
  }

  @Override
  public DiskFile open(String name) {
    return disk.open(name);
  }

  @Override
  public Optional<DiskFile> openExisting(String name) {
    return disk.openExisting(name);
  }

  @Override
  public OptionalInt directBlockBytes() {
    return disk.directBlockBytes();
  }

  @Override
  public Optional<ByteBuffer> allocateBlocks(int bytes) {
    return disk.allocateBlocks(bytes);
  }

  @Override
  public Optional<StoredFile> openStored(String name) {
    return disk.openStored(name);
  }

  @Override
  public boolean exists(String name) {
    return disk.exists(name);
  }

  @Override
  public long modifiedMs(String name) {
    return disk.modifiedMs(name);
  }

  @Override
  public void setModifiedMs(String name, long wallMs) {
    disk.setModifiedMs(name, wallMs);
  }

  @Override
  public long changeTimeNs(String name) {
    return disk.changeTimeNs(name);
  }

  @Override
  public long fileId(String name) {
    return disk.fileId(name);
  }

  @Override
  public List<String> list(String directory) {
    return disk.list(directory);
  }

  @Override
  public void createDirectory(String directory) {
    disk.createDirectory(directory);
  }

  @Override
  public void rename(String from, String to) {
    disk.rename(from, to);
  }

  @Override
  public void delete(String name) {
    disk.delete(name);
  }

  @Override
  public void flushDirectory(String directory) {
    disk.flushDirectory(directory);
  }

  @Override
  public void writeBack() {
    disk.writeBack();
  }

  @Override
  public String bootId() {
    return disk.bootId();
  }

  @Override
  public long usableBytes() {
    return disk.usableBytes();
  }

  @Override
  public boolean canOpenFiles() {
    return disk.canOpenFiles();
  }

  @Override
  public long totalBytes() {
    return disk.totalBytes();
  }

  @Override
  public long volumeId() {
    return disk.volumeId();
  }
}
