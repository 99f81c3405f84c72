# By default, the membership ports accept anyone, even if all other ports require a certificate.
system.enableRingpopTLS: [{ value: true }]
# A standalone activity has no workflow to ask for approval. Workers before cpr 0.5.0 would run it.
activity.enableStandalone: [{ value: false }]
