package io.dure.group.share;

import io.dure.rpc.SharePage;
import io.dure.rpc.ShareRequest.DeliveryState;
import io.dure.rpc.ShareSummary;
import java.util.Collection;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/** The stored delivery state of one share-partition. Only {@link ShareTable#apply} changes it. */
final class StoredPartition {
  private final long keyBytes;
  private final NavigableMap<Long, SharePage> pages = new TreeMap<>();
  private Optional<StateHeader> header = Optional.empty();
  private long pagesBytes;

  StoredPartition(String groupId) {
    keyBytes = ShareSize.ofKey(groupId);
  }

  /** Returns empty if only pages remain, which happens after an interrupted deletion. */
  Optional<StateHeader> header() {
    return header;
  }

  Optional<ShareSummary> summary() {
    return header.flatMap(StateHeader::summary);
  }

  /** Returns the state that the next owner would load. Its pages must not be changed. */
  DeliveryState state() {
    return new DeliveryState(
        summary(),
        hasPages() ? List.copyOf(pages.values()) : List.of(),
        header.map(StateHeader::earlierTopics).orElse(List.of()));
  }

  boolean hasPages() {
    return header.filter(StateHeader::hasPages).isPresent();
  }

  boolean isCopy() {
    return header.filter(StateHeader::isCopy).isPresent();
  }

  boolean hasOwner() {
    return header.flatMap(StateHeader::owner).isPresent();
  }

  /** Returns the heap usage beyond the minimum of a share-partition, other than for pages. */
  long earlierTopicsBytes() {
    return ShareSize.ofTopics(header.map(StateHeader::earlierTopics).orElse(List.of()));
  }

  void setHeader(Optional<StateHeader> header) {
    this.header = header;
  }

  boolean contains(SharePage page) {
    return page.equals(pages.get(page.from()));
  }

  /** Returns the pages that start after {@code offset}, in ascending order. */
  Collection<SharePage> pagesAfter(long offset) {
    return pages.tailMap(offset, false).values();
  }

  List<Long> pageStarts() {
    return List.copyOf(pages.keySet());
  }

  /** Returns the starts of the other pages that start within the range of {@code page}. */
  List<Long> replacedBy(SharePage page) {
    return page.from() < page.to()
        ? List.copyOf(pages.subMap(page.from(), false, page.to(), false).keySet())
        : List.of();
  }

  void put(SharePage page) {
    remove(page.from());
    pages.put(page.from(), page);
    pagesBytes += keyBytes + ShareSize.ofPage(page);
  }

  void remove(long from) {
    SharePage removed = pages.remove(from);
    if (removed != null) {
      pagesBytes -= keyBytes + ShareSize.ofPage(removed);
    }
  }

  boolean isUnused() {
    return header.isEmpty() && pages.isEmpty();
  }

  long pagesBytes() {
    return pagesBytes;
  }
}
