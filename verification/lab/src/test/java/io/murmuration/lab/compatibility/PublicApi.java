package io.murmuration.lab.compatibility;

import com.sun.source.util.JavacTask;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Queue;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import javax.lang.model.element.AnnotationValue;
import javax.lang.model.element.Element;
import javax.lang.model.element.ElementKind;
import javax.lang.model.element.ExecutableElement;
import javax.lang.model.element.Modifier;
import javax.lang.model.element.PackageElement;
import javax.lang.model.element.TypeElement;
import javax.lang.model.element.VariableElement;
import javax.lang.model.type.ArrayType;
import javax.lang.model.type.DeclaredType;
import javax.lang.model.type.ExecutableType;
import javax.lang.model.type.IntersectionType;
import javax.lang.model.type.TypeMirror;
import javax.lang.model.type.TypeVariable;
import javax.lang.model.type.WildcardType;
import javax.lang.model.util.ElementFilter;
import javax.lang.model.util.Elements;
import javax.lang.model.util.Types;
import javax.tools.Diagnostic;
import javax.tools.DiagnosticCollector;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.ToolProvider;
import org.jspecify.annotations.Nullable;

/**
 * The public API as lines of text: one for each type, for each of its supertypes and for each
 * member, inherited ones included. The types are those of some packages and all types of the same
 * project that their signatures name. The compiler's model of the class path is the source, so no
 * class is initialized.
 *
 * <p>The lines say what users can rely on. What takes nothing from them, such as {@code final} that
 * is removed or a method that moves to a supertype, changes no line.
 */
final class PublicApi {

    private static final String PROJECT = "io.murmuration.";
    private static final Set<String> SHORTENED =
            Set.of("java.io", "java.lang", "java.time", "java.util", "java.util.concurrent", "java.util.function");
    private static final Set<String> IMPLIED =
            Set.of("java.lang.Object", "java.lang.Enum", "java.lang.Record", "java.lang.annotation.Annotation");
    private static final Set<String> OF_EVERY_OBJECT = Set.of("equals(Object)", "hashCode()", "toString()");

    private final Elements elements;
    private final Types types;
    private final Set<TypeElement> known = new HashSet<>();
    private final Queue<TypeElement> waiting = new ArrayDeque<>();
    private final SortedSet<String> lines = new TreeSet<>();

    private PublicApi(JavacTask task) {
        elements = task.getElements();
        types = task.getTypes();
    }

    /** Describes the API of {@code packages} as the class path has them. */
    static SortedSet<String> of(Collection<String> packages) {
        return of(packages, "");
    }

    /** Does the same with {@code source}, the text of a file Api.java, beside the class path. */
    static SortedSet<String> of(Collection<String> packages, String source) {
        DiagnosticCollector<JavaFileObject> problems = new DiagnosticCollector<>();
        JavaFileObject file = new SimpleJavaFileObject(URI.create("string:///Api.java"), JavaFileObject.Kind.SOURCE) {
            @Override
            public CharSequence getCharContent(boolean ignoreEncodingErrors) {
                return source;
            }
        };
        JavacTask task = (JavacTask) ToolProvider.getSystemJavaCompiler()
                .getTask(null, null, problems, List.of("-proc:none"), null, List.of(file));
        try {
            task.analyze();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        if (problems.getDiagnostics().stream().anyMatch(each -> each.getKind() == Diagnostic.Kind.ERROR)) {
            throw new IllegalArgumentException("the source does not compile: " + problems.getDiagnostics());
        }
        PublicApi api = new PublicApi(task);
        for (String each : packages) {
            PackageElement found = api.elements.getPackageElement(each);
            if (found != null) {
                ElementFilter.typesIn(found.getEnclosedElements()).forEach(api::need);
            }
        }
        while (!api.waiting.isEmpty()) {
            api.describe(api.waiting.remove());
        }
        return api.lines;
    }

    private void need(TypeElement type) {
        if (isOurs(type) && isPublic(type) && known.add(type)) {
            waiting.add(type);
        }
    }

    private void describe(TypeElement type) {
        String name = name(type);
        DeclaredType self = (DeclaredType) type.asType();
        String kind = type.getKind().name().toLowerCase(Locale.ROOT).replace('_', ' ');
        lines.add(name + ": " + (type.getKind() == ElementKind.CLASS && has(type, Modifier.ABSTRACT) ? "abstract " : "")
                + kind + variables(self.getTypeArguments()));
        if (has(type, Modifier.SEALED)) {
            lines.add(name + ": sealed");
            type.getPermittedSubclasses().forEach(each -> need((TypeElement) types.asElement(each)));
        }
        supertypes(name, self);
        List<? extends Element> members = elements.getAllMembers(type);
        ElementFilter.typesIn(members).forEach(this::need);
        boolean open = isOpen(type);
        for (Element member : members) {
            if (isOurs(member)
                    && !isInternal(member)
                    && (has(member, Modifier.PUBLIC) || (open && has(member, Modifier.PROTECTED)))) {
                describe(name, self, member);
            }
        }
        if (open) {
            String left = ElementFilter.methodsIn(members).stream()
                    .filter(method -> has(method, Modifier.ABSTRACT) && method.getDefaultValue() == null)
                    .filter(method -> !isImplied(method.getEnclosingElement()))
                    .map(method -> signature(self, method))
                    .filter(method -> !OF_EVERY_OBJECT.contains(method))
                    .sorted()
                    .collect(Collectors.joining(", "));
            lines.add(name + ": open, users must provide " + (left.isEmpty() ? "nothing" : left));
        }
    }

    private void supertypes(String name, TypeMirror type) {
        for (TypeMirror above : types.directSupertypes(type)) {
            TypeElement element = (TypeElement) types.asElement(above);
            if (isOurs(element) && !isPublic(element)) {
                supertypes(name, above);
            } else if (!isImplied(element)) {
                lines.add(name + ": is a " + named((DeclaredType) above));
            }
        }
    }

    private void describe(String name, DeclaredType self, Element member) {
        boolean isStatic = has(member, Modifier.STATIC);
        if (member instanceof VariableElement field) {
            Object value = field.getConstantValue();
            lines.add(name + "." + field.getSimpleName() + ": "
                    + (field.getKind() == ElementKind.ENUM_CONSTANT
                            ? "constant"
                            : (isStatic ? "static " : "") + text(types.asMemberOf(self, field)))
                    + (value == null ? "" : " = " + elements.getConstantExpression(value)));
        } else if (member instanceof ExecutableElement method) {
            boolean inherited = !self.asElement().equals(method.getEnclosingElement());
            if (method.getKind() == ElementKind.CONSTRUCTOR) {
                lines.add(name + signature(self, method).substring("<init>".length()) + thrown(self, method));
            } else if (!(inherited && isStatic) && !OF_EVERY_OBJECT.contains(signature(self, method))) {
                ExecutableType type = (ExecutableType) types.asMemberOf(self, method);
                AnnotationValue given = method.getDefaultValue();
                lines.add(name + "." + signature(self, method) + ": " + (isStatic ? "static " : "")
                        + text(type.getReturnType()) + thrown(self, method)
                        + (given == null ? "" : " default " + given));
            }
        }
    }

    /** Name, type variables and parameters. */
    private String signature(DeclaredType self, ExecutableElement method) {
        ExecutableType type = (ExecutableType) types.asMemberOf(self, method);
        String parameters = type.getParameterTypes().stream().map(this::text).collect(Collectors.joining(", "));
        if (method.isVarArgs()) {
            parameters = parameters.substring(0, parameters.length() - "[]".length()) + "...";
        }
        return method.getSimpleName() + variables(type.getTypeVariables()) + "(" + parameters + ")";
    }

    private String thrown(DeclaredType self, ExecutableElement method) {
        TypeMirror unchecked =
                elements.getTypeElement("java.lang.RuntimeException").asType();
        TypeMirror error = elements.getTypeElement("java.lang.Error").asType();
        String checked = ((ExecutableType) types.asMemberOf(self, method))
                .getThrownTypes().stream()
                        .filter(each -> !types.isSubtype(each, unchecked) && !types.isSubtype(each, error))
                        .map(this::text)
                        .sorted()
                        .collect(Collectors.joining(", "));
        return checked.isEmpty() ? "" : " throws " + checked;
    }

    private String variables(List<? extends TypeMirror> variables) {
        if (variables.isEmpty()) {
            return "";
        }
        return variables.stream()
                .map(each -> text(each) + bounds(((TypeVariable) each).getUpperBound()))
                .collect(Collectors.joining(", ", "<", ">"));
    }

    private String bounds(TypeMirror bound) {
        List<? extends TypeMirror> all =
                bound instanceof IntersectionType several ? several.getBounds() : List.of(bound);
        String text = all.stream().map(this::text).collect(Collectors.joining(" & "));
        return text.equals("Object") ? "" : " extends " + text;
    }

    /** Writes a type as in a source, and takes note of the types that it names. */
    private String text(TypeMirror type) {
        return switch (type.getKind()) {
            case DECLARED -> {
                need((TypeElement) types.asElement(type));
                yield named((DeclaredType) type);
            }
            case ARRAY -> text(((ArrayType) type).getComponentType()) + "[]";
            case TYPEVAR -> ((TypeVariable) type).asElement().getSimpleName().toString();
            case WILDCARD -> {
                WildcardType wildcard = (WildcardType) type;
                yield wildcard.getExtendsBound() != null
                        ? "? extends " + text(wildcard.getExtendsBound())
                        : wildcard.getSuperBound() != null ? "? super " + text(wildcard.getSuperBound()) : "?";
            }
            // The type belongs to an optional dependency, such as Spring, that is absent here.
            // A newer compiler prints the annotations that it finds in the class file.
            case ERROR -> type.toString().replaceAll("@\\S+ ", "");
            default -> type.getKind().name().toLowerCase(Locale.ROOT);
        };
    }

    private String named(DeclaredType type) {
        List<? extends TypeMirror> arguments = type.getTypeArguments();
        return name((TypeElement) type.asElement())
                + (arguments.isEmpty()
                        ? ""
                        : arguments.stream().map(this::text).collect(Collectors.joining(", ", "<", ">")));
    }

    private String name(TypeElement type) {
        String name = type.getQualifiedName().toString();
        String home = elements.getPackageOf(type).getQualifiedName().toString();
        if (SHORTENED.contains(home)) {
            return name.substring(home.length() + 1);
        }
        return name.startsWith(PROJECT) ? name.substring(PROJECT.length()) : name;
    }

    /** Tells whether users can write a subtype. */
    private static boolean isOpen(TypeElement type) {
        return !has(type, Modifier.FINAL)
                && !has(type, Modifier.SEALED)
                && (type.getKind().isInterface()
                        || ElementFilter.constructorsIn(type.getEnclosedElements()).stream()
                                .anyMatch(each -> !isInternal(each)
                                        && (has(each, Modifier.PUBLIC) || has(each, Modifier.PROTECTED))));
    }

    private static boolean isImplied(@Nullable Element owner) {
        return owner instanceof TypeElement type
                && IMPLIED.contains(type.getQualifiedName().toString());
    }

    /** Tells whether a member is public for internal packages only. */
    private static boolean isInternal(Element member) {
        return member.getAnnotationMirrors().stream()
                .anyMatch(each -> each.getAnnotationType().toString().equals("akka.annotation.InternalApi"));
    }

    private boolean isOurs(Element element) {
        return elements.getPackageOf(element).getQualifiedName().toString().startsWith(PROJECT);
    }

    private static boolean isPublic(@Nullable Element type) {
        return !(type instanceof TypeElement) || (has(type, Modifier.PUBLIC) && isPublic(type.getEnclosingElement()));
    }

    private static boolean has(Element element, Modifier modifier) {
        return element.getModifiers().contains(modifier);
    }
}
