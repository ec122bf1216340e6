package com.example.orders;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockservice.testkit.TestCell;
import io.lockservice.testkit.WithTestCell;
import io.micronaut.test.extensions.junit5.annotation.MicronautTest;
import jakarta.inject.Inject;
import org.junit.jupiter.api.Test;

@WithTestCell
@MicronautTest
class OrdersTest {
    @Inject
    Orders orders;

    @Test
    void numbersGoOnWhenTheCellLosesItsLeader(TestCell cell) throws Exception {
        assertEquals("1", orders.number());
        cell.killLeader();
        assertEquals("2", orders.number());
        assertEquals(
                "2",
                cell.client("test").read("/ls/local/orders/count").orElseThrow().text());
    }
}
