recipe: fdc83846c9d9
outputs:
  background/tiny.parquet:
    column: 2560 values, sha256 36868c90c7e3
    component: 2560 values, sha256 6f256300315f
    computed_by: 2560 values, sha256 03b209384baf
    damping:
      float64 2560: [0.15, -0.142189, -0.119497, -0.0613781, -0.184477]
    energy:
      float64 2560: [161743000000.0, -10620700000.0, -248168000000.0, -88275400000.0, -53233000000.0]
    fields:
      float64 2560: [5.47723, -6.52799, 3.34247, -1.99129, 1.63611]
    fold: 2560 values, sha256 ee9e226a3dfe
    row: 2560 values, sha256 6404f4eee0a6
    set: 2560 values, sha256 59181f5021c8
