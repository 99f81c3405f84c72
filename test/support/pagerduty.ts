interface Payload {
  severity: string;
  summary: string;
  class: string;
  custom_details: { details: string; command: string };
}

/** As the Events API v2 documents it: a trigger joins the open alert with its key, and otherwise opens one. */
export function alertsAfter(events: object[]) {
  const alerts: { key: string; isOpen: boolean; state: string; triggers: Payload[] }[] = [];
  for (const event of events) {
    const {
      dedup_key: key,
      event_action: action,
      payload,
    } = event as { dedup_key: string; event_action: string; payload: Payload };
    const open = alerts.find((alert) => alert.key === key && alert.isOpen);
    if (open && action === 'resolve')
      Object.assign(open, { isOpen: false, state: open.state.replace('open', 'resolved') });
    else if (open) open.triggers.push(payload);
    else if (action === 'trigger')
      alerts.push({ key, isOpen: true, state: `${payload.severity} open`, triggers: [payload] });
  }
  return alerts;
}
