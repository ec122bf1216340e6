package io.lockservice.spring.boot.methods;

import java.lang.reflect.Method;
import java.math.BigInteger;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.context.expression.BeanFactoryResolver;
import org.springframework.core.DefaultParameterNameDiscoverer;
import org.springframework.expression.EvaluationException;
import org.springframework.expression.ParseException;
import org.springframework.expression.spel.SpelNode;
import org.springframework.expression.spel.ast.CompoundExpression;
import org.springframework.expression.spel.ast.PropertyOrFieldReference;
import org.springframework.expression.spel.ast.VariableReference;
import org.springframework.expression.spel.standard.SpelExpression;
import org.springframework.expression.spel.standard.SpelExpressionParser;
import org.springframework.expression.spel.support.StandardEvaluationContext;

/** The key expression of a method with {@link io.lockservice.Locked}. This class is thread-safe. */
final class LockKey {
    /** The text of other objects may differ between equal keys, for example if it contains a hash code or a mutable field. */
    private static final Set<Class<?>> KEY_TYPES =
            Set.of(String.class, Byte.class, Short.class, Integer.class, Long.class, BigInteger.class, UUID.class);

    private final String description;
    private final BeanFactory beans;
    private final SpelExpression expression;

    /** The position of the parameter for which each variable stands. */
    private final Map<String, Integer> variables = new HashMap<>();

    /** Throws an {@link IllegalStateException} if the expression is invalid for this method. */
    LockKey(String text, Method method, String owner, BeanFactory beans) {
        this.description = "the key \"" + text + "\" of " + owner;
        this.beans = beans;
        try {
            this.expression = new SpelExpressionParser().parseRaw(text);
        } catch (ParseException invalid) {
            throw new IllegalStateException(
                    description + " is not a valid expression: " + invalid.getSimpleMessage(), invalid);
        }
        var names = new DefaultParameterNameDiscoverer().getParameterNames(method);
        for (int i = 0; i < method.getParameterCount(); i++) {
            variables.putIfAbsent("p" + i, i);
            String name = names == null ? null : names[i];
            if (name != null) {
                variables.put(name, i);
            }
        }
        SpelNode root = expression.getAST();
        if ((root instanceof CompoundExpression ? root.getChild(0) : root) instanceof PropertyOrFieldReference) {
            throw new IllegalStateException(description + " must refer to a parameter with #, as in \"#" + text + "\"");
        }
        requireKnownVariables(root);
    }

    /** SpEL evaluates an unknown variable to null, so a concatenation with it would give different keys the same lock. */
    private void requireKnownVariables(SpelNode node) {
        if (node instanceof VariableReference) {
            String name = node.toStringAST().substring(1);
            if (!name.equals("this") && !variables.containsKey(name)) {
                throw new IllegalStateException(description + " uses #" + name + ", but the parameters are "
                        + new TreeSet<>(variables.keySet())
                        + ". Their names are known only if the class is compiled with -parameters");
            }
        }
        for (int i = 0; i < node.getChildCount(); i++) {
            requireKnownVariables(node.getChild(i));
        }
    }

    /**
     * Returns the keys of a call.
     *
     * @throws IllegalArgumentException if the expression fails, or its result is not a valid key or a collection of valid keys
     */
    List<String> evaluate(@Nullable Object[] arguments) {
        StandardEvaluationContext context = new StandardEvaluationContext();
        context.setBeanResolver(new BeanFactoryResolver(beans));
        variables.forEach((name, position) -> context.setVariable(name, arguments[position]));
        Object result;
        try {
            result = expression.getValue(context);
        } catch (EvaluationException failure) {
            throw new IllegalArgumentException(
                    description + " cannot be evaluated: " + failure.getSimpleMessage(), failure);
        }
        if (!(result instanceof Collection<?> several)) {
            return List.of(textOf(result));
        }
        if (several.isEmpty()) {
            throw new IllegalArgumentException(description + " is an empty collection");
        }
        return several.stream().map(this::textOf).toList();
    }

    private String textOf(@Nullable Object key) {
        return switch (key) {
            case null -> throw new IllegalArgumentException(description + " is null");
            case String text when text.isEmpty() -> throw new IllegalArgumentException(description + " is empty");
            case Enum<?> constant -> constant.name();
            case Object plain when KEY_TYPES.contains(plain.getClass()) -> plain.toString();
            default ->
                throw new IllegalArgumentException(
                        description + " is a " + key.getClass().getName()
                                + ", but must be a string, an integer, a UUID or an enum constant. Select its id, or call toString()");
        };
    }
}
