# By default, the membership ports accept anyone, even if all other ports require a certificate.
system.enableRingpopTLS: [{ value: true }]
