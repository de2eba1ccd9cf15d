package io.dure.base;

import java.util.AbstractCollection;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Comparator;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Optional;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * An immutable sorted map. A modified copy shares all but one path of nodes with the original, so
 * an image with many thousands of topics is cheap to change, and two images can be compared by
 * visiting only the parts that they do not share.
 *
 * <p>It is a height-balanced tree whose subtrees differ by at most two levels, as in OCaml's
 * standard library.
 */
public final class SortedTree<K, V> {
  private final Comparator<? super K> order;
  private final @Nullable Node<K, V> root;

  private SortedTree(Comparator<? super K> order, @Nullable Node<K, V> root) {
    this.order = order;
    this.root = root;
  }

  private record Node<K, V>(
      @Nullable Node<K, V> left,
      K key,
      V value,
      @Nullable Node<K, V> right,
      int height,
      int size) {}

  /** Receives the differences between two trees, in ascending order of keys. */
  public interface DiffVisitor<V> {
    void added(V now);

    void changed(V before, V now);

    void removed(V before);
  }

  public static <K, V> SortedTree<K, V> empty(Comparator<? super K> order) {
    return new SortedTree<>(order, null);
  }

  public int size() {
    return size(root);
  }

  /** Returns the number of levels, which is logarithmic in the size. */
  int height() {
    return height(root);
  }

  public Optional<V> get(K key) {
    Node<K, V> node = root;
    while (node != null) {
      int way = order.compare(key, node.key);
      if (way == 0) {
        return Optional.of(node.value);
      }
      node = way < 0 ? node.left : node.right;
    }
    return Optional.empty();
  }

  /** Returns the value of the greatest key less than or equal to {@code key}. */
  public Optional<V> floor(K key) {
    Node<K, V> node = root;
    Node<K, V> found = null;
    while (node != null) {
      int way = order.compare(key, node.key);
      if (way == 0) {
        return Optional.of(node.value);
      }
      if (way > 0) {
        found = node;
      }
      node = way < 0 ? node.left : node.right;
    }
    return found == null ? Optional.empty() : Optional.of(found.value);
  }

  public SortedTree<K, V> with(K key, V value) {
    return new SortedTree<>(order, put(root, key, value));
  }

  public SortedTree<K, V> without(K key) {
    return get(key).isEmpty() ? this : new SortedTree<>(order, remove(root, key));
  }

  /** Returns an immutable view of the values in ascending key order. */
  public Collection<V> values() {
    return new AbstractCollection<>() {
      @Override
      public int size() {
        return SortedTree.this.size();
      }

      @Override
      public Iterator<V> iterator() {
        return new Walk<>(root);
      }
    };
  }

  /** Returns the values of the keys from {@code key} (inclusive), in ascending key order. */
  public Stream<V> valuesFrom(K key) {
    Iterator<V> walk = new Walk<>(root, order, key);
    return StreamSupport.stream(
        Spliterators.spliteratorUnknownSize(walk, Spliterator.ORDERED), false);
  }

  /**
   * Passes the differences from {@code before} to {@code visitor}. Values are compared by identity.
   */
  public void diff(SortedTree<K, V> before, DiffVisitor<V> visitor) {
    diff(before.root, root, visitor);
  }

  private void diff(@Nullable Node<K, V> before, @Nullable Node<K, V> now, DiffVisitor<V> visitor) {
    if (Identity.same(before, now)) {
      return;
    }
    if (now == null) {
      new Walk<>(before).forEachRemaining(visitor::removed);
      return;
    }
    Split<K, V> split = split(before, now.key);
    diff(split.below, now.left, visitor);
    if (split.at == null) {
      visitor.added(now.value);
    } else if (!Identity.same(split.at, now.value)) {
      visitor.changed(split.at, now.value);
    }
    diff(split.above, now.right, visitor);
  }

  private record Split<K, V>(
      @Nullable Node<K, V> below, @Nullable V at, @Nullable Node<K, V> above) {}

  /**
   * Splits a tree at {@code key}. This takes constant time in the usual case that the key is at the
   * root.
   */
  private Split<K, V> split(@Nullable Node<K, V> node, K key) {
    if (node == null) {
      return new Split<>(null, null, null);
    }
    int way = order.compare(key, node.key);
    if (way == 0) {
      return new Split<>(node.left, node.value, node.right);
    }
    if (way < 0) {
      Split<K, V> split = split(node.left, key);
      return new Split<>(split.below, split.at, join(split.above, node, node.right));
    }
    Split<K, V> split = split(node.right, key);
    return new Split<>(join(node.left, node, split.below), split.at, split.above);
  }

  /**
   * Joins two trees, with {@code middle}'s key and value between them. Their heights may differ by
   * any amount.
   */
  private Node<K, V> join(
      @Nullable Node<K, V> left, Node<K, V> middle, @Nullable Node<K, V> right) {
    if (left == null || right == null) {
      return put(left == null ? right : left, middle.key, middle.value);
    }
    if (left.height > right.height + 2) {
      return balance(left.left, left, join(left.right, middle, right));
    }
    if (right.height > left.height + 2) {
      return balance(join(left, middle, right.left), right, right.right);
    }
    return node(left, middle.key, middle.value, right);
  }

  private Node<K, V> put(@Nullable Node<K, V> node, K key, V value) {
    if (node == null) {
      return node(null, key, value, null);
    }
    int way = order.compare(key, node.key);
    if (way == 0) {
      return node(node.left, key, value, node.right);
    }
    return way < 0
        ? balance(put(node.left, key, value), node, node.right)
        : balance(node.left, node, put(node.right, key, value));
  }

  private @Nullable Node<K, V> remove(@Nullable Node<K, V> node, K key) {
    if (node == null) {
      return null;
    }
    int way = order.compare(key, node.key);
    if (way < 0) {
      return balance(remove(node.left, key), node, node.right);
    }
    if (way > 0) {
      return balance(node.left, node, remove(node.right, key));
    }
    if (node.left == null || node.right == null) {
      return node.left == null ? node.right : node.left;
    }
    Node<K, V> next = node.right;
    while (next.left != null) {
      next = next.left;
    }
    return balance(node.left, next, remove(node.right, next.key));
  }

  /**
   * Returns a balanced node with {@code middle}'s key and value. The heights of the two sides may
   * differ by at most three.
   */
  private static <K, V> Node<K, V> balance(
      @Nullable Node<K, V> left, Node<K, V> middle, @Nullable Node<K, V> right) {
    if (left != null && left.height > height(right) + 2) {
      if (height(left.left) >= height(left.right)) {
        return node(
            left.left, left.key, left.value, node(left.right, middle.key, middle.value, right));
      }
      Node<K, V> inner = Objects.requireNonNull(left.right);
      return node(
          node(left.left, left.key, left.value, inner.left),
          inner.key,
          inner.value,
          node(inner.right, middle.key, middle.value, right));
    }
    if (right != null && right.height > height(left) + 2) {
      if (height(right.right) >= height(right.left)) {
        return node(
            node(left, middle.key, middle.value, right.left), right.key, right.value, right.right);
      }
      Node<K, V> inner = Objects.requireNonNull(right.left);
      return node(
          node(left, middle.key, middle.value, inner.left),
          inner.key,
          inner.value,
          node(inner.right, right.key, right.value, right.right));
    }
    return node(left, middle.key, middle.value, right);
  }

  private static <K, V> Node<K, V> node(
      @Nullable Node<K, V> left, K key, V value, @Nullable Node<K, V> right) {
    return new Node<>(
        left,
        key,
        value,
        right,
        1 + Math.max(height(left), height(right)),
        1 + size(left) + size(right));
  }

  private static int height(@Nullable Node<?, ?> node) {
    return node == null ? 0 : node.height;
  }

  private static int size(@Nullable Node<?, ?> node) {
    return node == null ? 0 : node.size;
  }

  /**
   * Iterates in ascending order, keeping a stack of the nodes whose right subtree has not been
   * visited yet.
   */
  private static final class Walk<K, V> implements Iterator<V> {
    private final ArrayDeque<Node<K, V>> pending = new ArrayDeque<>();

    Walk(@Nullable Node<K, V> root) {
      descend(root);
    }

    /** Skips the keys below {@code from}. */
    Walk(@Nullable Node<K, V> root, Comparator<? super K> order, K from) {
      Node<K, V> node = root;
      while (node != null) {
        if (order.compare(node.key, from) < 0) {
          node = node.right;
        } else {
          pending.push(node);
          node = node.left;
        }
      }
    }

    private void descend(@Nullable Node<K, V> from) {
      for (Node<K, V> node = from; node != null; node = node.left) {
        pending.push(node);
      }
    }

    @Override
    public boolean hasNext() {
      return !pending.isEmpty();
    }

    @Override
    public V next() {
      if (pending.isEmpty()) {
        throw new NoSuchElementException();
      }
      Node<K, V> node = pending.pop();
      descend(node.right);
      return node.value;
    }
  }
}
