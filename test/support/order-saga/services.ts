/** The data types and services of the order saga. A reservation can be released, and a charge can be refunded. */
import { Context, type Effect, Schema } from "effect"

export const OrderRequest = Schema.Struct({
  id: Schema.String,
  item: Schema.String,
  cents: Schema.Int,
  card: Schema.String,
  address: Schema.String
})
export type OrderRequest = typeof OrderRequest.Type

/** A reserved item. */
export const Reservation = Schema.Struct({ reservation: Schema.String })
export type Reservation = typeof Reservation.Type

/** A charge of a card. */
export const Receipt = Schema.Struct({ card: Schema.String, cents: Schema.Int })
export type Receipt = typeof Receipt.Type

export class OutOfStock extends Schema.TaggedError<OutOfStock>()("OutOfStock", { item: Schema.String }) {}

export class CardDeclined extends Schema.TaggedError<CardDeclined>()("CardDeclined", { card: Schema.String }) {}

export class NoCourier extends Schema.TaggedError<NoCourier>()("NoCourier", { address: Schema.String }) {}

export class CardClosed extends Schema.TaggedError<CardClosed>()("CardClosed", { card: Schema.String }) {
  override get message() {
    return `the ${this.card} card is closed`
  }
}

/** Failure of a service that does not answer. A retry may succeed. */
export class Unavailable extends Schema.TaggedError<Unavailable>()("Unavailable", { service: Schema.String }) {}

export class Stock extends Context.Service<
  Stock,
  {
    reserve(item: string): Effect.Effect<Reservation, OutOfStock | Unavailable>
    release(reservation: Reservation): Effect.Effect<void>
  }
>()("order-saga/Stock") {}

export class Payments extends Context.Service<
  Payments,
  {
    charge(card: string, cents: number): Effect.Effect<Receipt, CardDeclined | Unavailable>
    refund(receipt: Receipt): Effect.Effect<void, CardClosed | Unavailable>
  }
>()("order-saga/Payments") {}

export class Couriers extends Context.Service<
  Couriers,
  {
    /** Orders a courier to collect the parcel, and returns its tracking number. */
    collect(address: string): Effect.Effect<string, NoCourier | Unavailable>
  }
>()("order-saga/Couriers") {}
