package io.lockservice;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import org.junit.jupiter.api.Test;

class OnlyTheJdkTest {
    /** A program runs without the classes of annotations. */
    @Test
    void theApiNamesNoForeignType() {
        classes()
                .should()
                .onlyDependOnClassesThat()
                .resideInAnyPackage("java..", "io.lockservice", "io.lockservice.spi", "org.jspecify.annotations")
                .check(new ClassFileImporter()
                        .withImportOption(new ImportOption.DoNotIncludeTests())
                        .importPackages("io.lockservice"));
    }

    @Test
    void aMissingClientIsNamed() {
        assertTrue(assertThrows(IllegalStateException.class, LockService::connect)
                .toString()
                .contains("io.lockservice:lockservice-client-shaded"));
    }
}
