package io.lockservice.server.fuzz;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;

/** Turns valid inputs into almost valid ones. Stateless. */
final class Mutation {
    private static final int MAX_BYTES = 1 << 16;
    private static final int MAX_CHANGES = 4;

    /** Pieces that parsers have trouble with. Each character stands for one byte. */
    private static final List<String> PIECES = List.of(
            "\0",
            "..",
            "/../",
            "//",
            "%2f",
            "%2E%2E",
            "%00",
            "%C0%AF",
            "%ED%A0%80",
            "%",
            // '/' in two bytes, half a surrogate pair, a byte order mark, no character at all
            "\u00c0\u00af",
            "\u00ed\u00a0\u0080",
            "\u00ef\u00bb\u00bf",
            "\u00ff",
            "\u00c3\u00a9",
            // large and negative numbers: as text, in four bytes, with seven bits in each byte
            "0",
            "-1",
            "1_0",
            "1e99",
            "1e999999999",
            "9007199254740993",
            "9223372036854775807",
            "9223372036854775808",
            "\u007f\u00ff\u00ff\u00ff",
            "\u0080\0\0\0",
            "\u00ff\u00ff\u00ff\u00ff\u0007",
            "\u00ff\u00ff\u00ff\u00ff\u00ff\u00ff\u00ff\u00ff\u00ff\u0001",
            "null",
            "true",
            "{}",
            "[",
            "]",
            "{\"a\":",
            "}",
            "\"",
            "\\",
            "\\ud800",
            "\\u0000",
            ",",
            ":",
            ";",
            "&",
            "=",
            "?",
            "*",
            "-",
            "_",
            " ",
            "\t",
            "\n",
            "\r\n");

    private Mutation() {}

    /** One of {@code examples} with one to four changes. The same numbers from {@code random} give the same input. */
    static byte[] of(List<byte[]> examples, SplittableRandom random) {
        byte[] input = any(examples, random);
        for (int changes = random.nextInt(MAX_CHANGES); changes >= 0; changes--) {
            input = change(input, examples, random);
        }
        return input;
    }

    private static byte[] change(byte[] input, List<byte[]> examples, SplittableRandom random) {
        int from = random.nextInt(input.length + 1);
        int to = from + random.nextInt(Math.min(input.length - from, 1 << random.nextInt(12)) + 1);
        if (random.nextBoolean()) {
            while (from > 0 && isOfWord(input[from - 1])) {
                from--;
            }
            while (to < input.length && isOfWord(input[to])) {
                to++;
            }
        }
        return switch (random.nextInt(7)) {
            case 0 -> flipped(input, random);
            case 1 -> replaced(input, from, to, new byte[0], 1);
            case 2 -> replaced(input, from, to, Arrays.copyOfRange(input, from, to), 1 + often(random));
            case 3 -> replaced(input, from, to, piece(random), 1);
            case 4 -> replaced(input, from, from, piece(random), often(random));
            case 5 -> replaced(input, from, to, part(any(examples, random), random), 1);
            default -> replaced(input, from, to, noise(random), 1);
        };
    }

    /** From one to tens of thousands, rarely a large number: long inputs take long. */
    private static int often(SplittableRandom random) {
        return 1 << random.nextInt(1 + random.nextInt(16));
    }

    private static boolean isOfWord(byte letter) {
        return letter == '_' || Character.isLetterOrDigit((char) (letter & 0xFF));
    }

    private static byte[] any(List<byte[]> examples, SplittableRandom random) {
        return examples.get(random.nextInt(examples.size()));
    }

    private static byte[] piece(SplittableRandom random) {
        return PIECES.get(random.nextInt(PIECES.size())).getBytes(StandardCharsets.ISO_8859_1);
    }

    private static byte[] part(byte[] example, SplittableRandom random) {
        int from = random.nextInt(example.length + 1);
        return Arrays.copyOfRange(example, from, from + random.nextInt(example.length - from + 1));
    }

    private static byte[] noise(SplittableRandom random) {
        byte[] noise = new byte[random.nextInt(20)];
        random.nextBytes(noise);
        return noise;
    }

    private static byte[] flipped(byte[] input, SplittableRandom random) {
        byte[] flipped = input.clone();
        if (flipped.length > 0) {
            flipped[random.nextInt(flipped.length)] ^= (byte) (1 << random.nextInt(Byte.SIZE));
        }
        return flipped;
    }

    private static byte[] replaced(byte[] input, int from, int to, byte[] by, int times) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write(input, 0, from);
        int mostBefore = MAX_BYTES - (input.length - to) - by.length;
        for (int left = times; left > 0 && out.size() <= mostBefore; left--) {
            out.writeBytes(by);
        }
        out.write(input, to, input.length - to);
        return out.toByteArray();
    }
}
