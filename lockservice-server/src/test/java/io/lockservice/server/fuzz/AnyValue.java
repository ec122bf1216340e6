package io.lockservice.server.fuzz;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockservice.api.Content;
import io.lockservice.api.Name;
import io.lockservice.log.CheckpointName;
import io.lockservice.log.Chunk;
import io.lockservice.log.Value;
import java.lang.reflect.AnnotatedParameterizedType;
import java.lang.reflect.AnnotatedType;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Makes values of a type from its declaration. So a new message or request takes part in the tests by itself. Not
 * thread-safe.
 */
final class AnyValue {
    private static final int ROUNDS = 50;
    private static final int MAX_DEPTH = 8;
    private static final List<String> TEXTS = List.of("", "a", "lock-held", "/ls/paris/a", "é", "😀 x", "two\nlines");
    private static final List<Long> NUMBERS = List.of(-1L, 0L, 1L, 7L, 300L, Long.MAX_VALUE, Long.MIN_VALUE);

    private final SplittableRandom random = new SplittableRandom(1);

    private AnyValue() {}

    /**
     * Encoded values of each kind of {@code type}. Leaves out those that {@code decode} refuses: a declaration does not
     * say everything.
     */
    static <T> List<byte[]> encoded(Class<T> type, Function<T, byte[]> encode, Function<byte[], T> decode) {
        AnyValue values = new AnyValue();
        List<byte[]> examples = new ArrayList<>();
        // The hash of a class differs from run to run, and with it the order of a hash set.
        Set<Class<?>> kinds = kindsOf(type).collect(Collectors.toCollection(LinkedHashSet::new));
        Set<Class<?>> made = new HashSet<>();
        for (int round = 0; round < ROUNDS; round++) {
            for (Class<?> kind : kinds) {
                try {
                    byte[] bytes = encode.apply(type.cast(values.of(kind, 0)));
                    var _ = decode.apply(bytes);
                    examples.add(bytes);
                    made.add(kind);
                } catch (RuntimeException notValid) {
                    // The next round has other values.
                }
            }
        }
        assertEquals(kinds, made);
        return examples;
    }

    private static Stream<Class<?>> kindsOf(Class<?> type) {
        return type.isSealed()
                ? Arrays.stream(type.getPermittedSubclasses()).flatMap(AnyValue::kindsOf)
                : Stream.of(type);
    }

    private Object of(Class<?> type, int depth) {
        if (type == String.class) {
            return any(TEXTS);
        } else if (type == long.class || type == Long.class) {
            return any(NUMBERS);
        } else if (type == int.class) {
            return any(List.of(0, 1, 2, 3, 4, 300, Integer.MAX_VALUE));
        } else if (type == boolean.class) {
            return random.nextBoolean();
        } else if (type == byte[].class) {
            return bytes();
        } else if (type == Name.class) {
            return any(List.of(Name.root("paris"), new Name("/ls/paris/a"), new Name("/ls/paris/a/b c/é")));
        } else if (type == Content.class) {
            return new Content(bytes());
        } else if (type == Value.class) {
            return any(List.of(Value.NO_OP, Value.batch(List.of(bytes(), bytes()))));
        } else if (type == Chunk.class) {
            return new Chunk(new CheckpointName(7, 8, -9), 5, bytes());
        } else if (type.isEnum()) {
            return any(List.of(type.getEnumConstants()));
        } else if (type.isSealed()) {
            return of(any(kindsOf(type).toList()), depth);
        }
        return record(type, depth);
    }

    private Object record(Class<?> type, int depth) {
        RecordComponent[] components = type.getRecordComponents();
        @Nullable Object[] values = new Object[components.length];
        Class<?>[] types = new Class<?>[components.length];
        for (int i = 0; i < values.length; i++) {
            types[i] = components[i].getType();
            values[i] = field(components[i].getAnnotatedType(), depth + 1);
        }
        try {
            return type.getDeclaredConstructor(types).newInstance(values);
        } catch (ReflectiveOperationException notValid) {
            throw new IllegalArgumentException(notValid);
        }
    }

    private @Nullable Object field(AnnotatedType declared, int depth) {
        if (declared.isAnnotationPresent(Nullable.class) && (depth > MAX_DEPTH || random.nextBoolean())) {
            return null;
        }
        Type type = declared.getType();
        if (!(type instanceof ParameterizedType general)) {
            return of((Class<?>) type, depth);
        }
        if (general.getRawType() == Map.class) {
            Type value = general.getActualTypeArguments()[1];
            return random.nextBoolean() ? Map.of() : Map.of("key", of((Class<?>) value, depth));
        }
        AnnotatedType element = ((AnnotatedParameterizedType) declared).getAnnotatedActualTypeArguments()[0];
        List<Object> list = new ArrayList<>();
        for (int left = depth > MAX_DEPTH ? 0 : random.nextInt(4); left > 0; left--) {
            list.add(field(element, depth));
        }
        return list;
    }

    private byte[] bytes() {
        byte[] bytes = new byte[random.nextInt(20)];
        random.nextBytes(bytes);
        return bytes;
    }

    private <T> T any(List<T> values) {
        return values.get(random.nextInt(values.size()));
    }
}
